"""The controller's side of the deployment lock: lock order, the identity of a run, and contention."""

import contextlib
import getpass
import hashlib
import os
import socket
import time
from pathlib import Path

from ...module_utils.host.quoting import escape_unprintable

POLL_SECONDS = 3


def list_hosts_that_can_store_lock(members, product, targets):
    """Return the hosts that can store the locks against concurrent playbook runs, as [{name: lock name, host}].

    Each deployment has one lock, named <product>-<deployment>. `members` is {deployment: {instances, sentinels}}, and
    only the hosts in `instances` store locks. `targets` contains the names of the deployments to lock, or of their
    hosts. The result is sorted, so that all runs take the locks in the same order.
    """
    return [
        {"name": f"{product}-{deployment}", "host": host}
        for deployment, hosts in sorted(members.items())
        if {deployment, *hosts["instances"], *hosts.get("sentinels", ())} & {*map(str, targets)}
        for host in sorted(hosts["instances"])
    ]


def build_lock_holder_record(pid, playbook):
    """Return the record that identifies the ansible-playbook process `pid` as a lock holder."""
    process = {"namespace": _read_pid_namespace(), "pid": pid, "started": _read_process_start_time(pid)}
    try:
        user = getpass.getuser()
    except (KeyError, OSError):  # containers may run with a UID that has no name
        user = str(os.getuid())
    return {
        **process,
        "id": hashlib.sha256(repr(process).encode()).hexdigest()[:16],
        "user": os.environ.get("SUDO_USER") or user,
        "controller": socket.gethostname(),
        "playbook": playbook,
        "since": time.strftime("%Y-%m-%d %H:%M:%S UTC", time.gmtime()),
    }


def describe_lock_holder(holder):
    return escape_unprintable("{user}@{controller} ({playbook}, PID {pid}) since {since}".format(**holder))


def is_lock_holder_running(holder):
    """Whether the ansible-playbook process that holds a lock is still running. It must be on this controller."""
    return _read_process_start_time(holder["pid"]) == holder["started"]


def acquire_deployment_lock(request, holder, on_wait):
    """Try to acquire the lock that prevents concurrent playbook runs on a deployment.

    If the run that holds the lock has ended, this run takes the lock over. If that run is on another controller, this
    run waits until the lock is renewed, is released or expires.

    * request: a function that makes one attempt. It takes the ID of the lock holder to replace, or "".
    * holder: this run's record, from build_lock_holder_record().
    * on_wait: a function that is called with the other run's lease when the wait starts.

    Return the result of the last attempt. Its "lease" shows which run holds the lock now. Its "overlapped" key is
    present only if another run was active, and identifies that run.
    """
    first, replace = None, ""
    while True:
        result = request(replace)
        lease = result.get("lease")
        if not lease:
            return result
        other = lease["holder"]
        if other["id"] == holder["id"]:
            was_released = first and lease["renewed"] < first["renewed"] + first["duration"]
            return {**result, "overlapped": first["holder"]} if first and was_released else result
        is_local = other["namespace"] == holder["namespace"]
        if is_local and not is_lock_holder_running(other):
            replace = other["id"]
        elif is_local or (first and lease != first):
            return {**result, "overlapped": other}
        else:
            if not first:
                on_wait(lease)
            first = lease
            time.sleep(POLL_SECONDS)


def _read_pid_namespace():
    """Return an identifier of this process's PID namespace.

    The PID of a lock holder can be checked only from the same namespace.
    """
    parts = [socket.gethostname(), str(os.getuid())]
    with contextlib.suppress(OSError):
        parts += [Path("/proc/sys/kernel/random/boot_id").read_text("ascii").strip(), os.readlink("/proc/self/ns/pid")]
    return " ".join(parts)


def _read_process_start_time(pid):
    """Return the start time of process `pid`, which distinguishes it from a later process with the same PID.

    Return None if the process has exited, and '' if it is running but the system has no /proc.
    """
    try:
        if not os.path.exists("/proc/self/stat"):
            os.kill(pid, 0)
            return ""
        # Fields 3 (state) and 22 (starttime) of proc_pid_stat(5).
        fields = Path(f"/proc/{int(pid)}/stat").read_bytes().rpartition(b")")[2].decode().split()
    except OSError:
        return None
    return None if fields[0] == "Z" else fields[19]
