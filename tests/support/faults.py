"""Inject faults into lab hosts. These functions use podman, so they also work on unresponsive hosts."""

import contextlib
import os
import signal
import subprocess

import instances
from waiting import wait_for

SENTINEL = "redis-sentinel.service"
ROOT_COMMAND = str(instances.ROOT / "lab/root")
# Drop traffic in both directions. The host's processes keep running.
RULES = """
table inet fault {{
  chain in {{ type filter hook input priority 0; {inward} drop; }}
  chain out {{ type filter hook output priority 0; {outward} drop; }}
}}
"""


def run_podman(*words, check=True):
    done = subprocess.run([instances.ROOT / "lab/podman", *words], capture_output=True, text=True, check=False)
    assert not check or done.returncode == 0, f"podman {' '.join(words)}: {done.stderr}"
    return done.stdout.strip()


def remove_machine(instance):
    """Kill and delete the instance's container. Retry, because podman gives up if it exits slowly."""
    name = instance.vars["lab_container"]

    def remove():
        run_podman("rm", "--force", "--time", "0", name, check=False)
        return name not in run_podman("ps", "--all", "--format", "{{.Names}}").split()

    wait_for(remove, 60)


def run_on_host(instance, command):
    """Run a shell command as root on the host, without SSH."""
    return run_podman("exec", instance.vars["lab_container"], "sh", "-c", command)


def build_netns_prefix(instance, environment=()):
    """Return a command prefix that runs a local program in the host's network namespace."""
    return _build_nsenter_prefix(instance, "--net", environment)


def _build_nsenter_prefix(instance, namespace, environment=()):
    pid = run_podman("inspect", "--format", "{{.State.Pid}}", instance.vars["lab_container"])
    as_root = [] if os.geteuid() == 0 else [ROOT_COMMAND, f"--preserve-env={','.join(environment)}"]
    return [*as_root, "nsenter", "--target", pid, namespace]


@contextlib.contextmanager
def mount_small_disk(instance, directory, size):
    """Mount a tmpfs of this size, with the same contents, over a directory. The host itself may not mount."""
    fill = (
        f"set -e; mkdir /mnt/small; mount -t tmpfs -o size={size} small /mnt/small; cp -a {directory}/. /mnt/small; "
        f"chown --reference={directory} /mnt/small; chmod --reference={directory} /mnt/small; "
        f"mount --move /mnt/small {directory}; rmdir /mnt/small"
    )
    subprocess.run([*_build_nsenter_prefix(instance, "--mount"), "sh", "-c", fill], check=True)
    try:
        yield
    finally:
        subprocess.run([*_build_nsenter_prefix(instance, "--mount"), "umount", directory], check=True)


def kill_service(instance, unit="", stays_down=False):
    """Kill a service (default: the instance's) with SIGKILL. systemd restarts it unless `stays_down` is set."""
    unit = unit or instance.unit
    if stays_down:
        directory = f"/run/systemd/system/{unit}.d"
        run_on_host(instance, f"mkdir -p {directory}; printf '[Service]\\nRestart=no\\n' > {directory}/zz-fault.conf")
        run_on_host(instance, "systemctl daemon-reload")
    run_on_host(instance, f"systemctl kill --signal=KILL {unit}")


def restart_killed_service(instance, unit=""):
    """Start a service that was killed with `stays_down`."""
    unit = unit or instance.unit
    run_on_host(instance, f"rm -f /run/systemd/system/{unit}.d/zz-fault.conf; systemctl daemon-reload")
    run_on_host(instance, f"systemctl reset-failed {unit}; systemctl start {unit}")


def freeze_host(instance):
    """Pause all processes of the host. Its kernel still accepts connections, like that of an overloaded machine."""
    run_podman("pause", instance.vars["lab_container"])


def unfreeze_host(instance):
    run_podman("unpause", instance.vars["lab_container"])


def make_unreachable_vars(*hosts):
    """Return extra variables that make these hosts unreachable for Ansible without affecting their services."""
    return {"ansible_port": f"{{{{ 1 if inventory_hostname in {[*hosts]} else 22 }}}}"}


def reboot_host(instance):
    """Reboot the host cleanly and wait until it accepts SSH logins."""
    run_podman("restart", "--time", "20", instance.vars["lab_container"])
    _wait_for_ssh_login(instance)


def power_off(instance):
    """Kill all processes of the host. Unlike a real power failure, this keeps writes that were not yet synced."""
    run_podman("kill", instance.vars["lab_container"])


def power_on(instance):
    run_podman("start", instance.vars["lab_container"])
    _wait_for_ssh_login(instance)


def _wait_for_ssh_login(instance):
    """Wait for systemd-user-sessions: until it starts, which can be after Redis, only root may log in."""
    # From Ubuntu 24.04, ssh.socket starts sshd for the first connection. is-active needs only one active unit.
    state = "systemctl is-active --quiet ssh ssh.socket && systemctl is-active systemd-user-sessions || true"
    wait_for(lambda: run_on_host(instance, state).split() == ["active"], 120)


def partition_host(instance, others=()):
    """Partition the host from `others`, or from all hosts, until heal_partition() or a reboot."""
    addresses = ", ".join(other.address for other in others)
    inward = f"ip saddr {{ {addresses} }}" if others else 'iif != "lo"'
    outward = f"ip daddr {{ {addresses} }}" if others else 'oif != "lo"'
    rules = RULES.format(inward=inward, outward=outward)
    subprocess.run([*build_netns_prefix(instance), "nft", "-f", "-"], input=rules, text=True, check=True)


def heal_partition(instance):
    subprocess.run([*build_netns_prefix(instance), "nft", "delete", "table", "inet", "fault"], check=True)


def kill_run(process):
    """Kill a playbook run and its workers with SIGKILL. ansible-core starts each worker in its own session."""
    for pid in [process.pid, *_list_descendants(process.pid)]:
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, signal.SIGKILL)


def press_ctrl_c(process):
    """Send SIGINT to the process group of a playbook run, as a terminal does."""
    os.killpg(process.pid, signal.SIGINT)


def _list_descendants(pid):
    """Return the PIDs of all descendants of a process."""
    try:
        with open(f"/proc/{pid}/task/{pid}/children", encoding="ascii") as file:
            children = [int(child) for child in file.read().split()]
    except FileNotFoundError:  # The process has exited.
        return []
    return [*children, *[descendant for child in children for descendant in _list_descendants(child)]]


def kill_modules(hosts):
    """Kill the Ansible modules on the hosts, which would otherwise keep running after their playbook was killed."""
    for instance in hosts:
        # Pipelined modules appear as plain python3. So does the start guard, which belongs to the Redis unit.
        kill = "grep -qs cistern_start_guard /proc/$pid/cmdline || kill -9 $pid"
        run_on_host(instance, f"for pid in $(pgrep -x python3); do {kill}; done || true")  # It may have exited.


def clear_all_faults(instance):
    """Undo any pause, power-off, network partition or killed service on the host."""
    state = run_podman("inspect", "--format", "{{.State.Status}}", instance.vars["lab_container"])
    if state == "paused":
        unfreeze_host(instance)
    elif state != "running":
        power_on(instance)
    tables = [*build_netns_prefix(instance), "nft", "list", "tables"]
    if "inet fault" in subprocess.run(tables, capture_output=True, text=True, check=True).stdout:
        heal_partition(instance)
    for path in run_on_host(instance, "ls /run/systemd/system/*/zz-fault.conf 2> /dev/null || true").split():
        restart_killed_service(instance, path.split("/")[-2].removesuffix(".d"))
