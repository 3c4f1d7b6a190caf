"""Find processes by socket or working directory, from /proc.

A process is {pid, program, name, is_sentinel, directory, unit}: `program` is the executable, `name` is argv[0] (the
other arguments may be secret), "directory" is the working directory and `unit` is the systemd unit. Unknown values are
"".
"""

import json
import os
import re

from .. import fs

PROC = "/proc"


def list_processes():
    """List the PID and owner of every process as (pid, (uid, gid)), sorted by PID."""
    found = []
    for name in fs.listdir(PROC):
        if name.isdigit():
            try:
                owner = fs.stat(f"{PROC}/{name}")
            except OSError:  # The process has exited.
                continue
            found.append((int(name), (owner.st_uid, owner.st_gid)))
    return sorted(found)


def find_socket_owners(sockets):
    """Find the process that has each socket open. Return {socket inode: process}.

    `sockets` is {inode: uid}. Sockets without a visible process are omitted.
    """
    found: dict = {}
    groups: dict = {}
    for pid, owner in list_processes():
        groups.setdefault(owner, []).append(pid)
    # Start with the processes of the user who created the socket.
    for owner in sorted(groups, key=lambda owner: owner[0] not in sockets.values()):
        if len(found) == len(sockets):
            break
        for inode, process in probe_processes(owner, groups[owner], lambda pid: _find_open_sockets(pid, sockets)):
            found.setdefault(int(inode), process)
    return found


def find_by_working_directory(directories, names):
    """Return the processes whose working directory is in `directories` and whose name starts with one of `names`.

    `names` must be a tuple.
    """
    # Compare inodes: a path may be a symlink, or name a different directory inside a container.
    wanted = {_get_file_id(directory) for directory in directories if fs.isdir(directory)}
    groups: dict = {}
    for pid, owner in list_processes() if wanted else ():
        if fs.read_text_or_empty(f"{PROC}/{pid}/comm").startswith(names):
            groups.setdefault(owner, []).append(pid)
    found = []
    for owner, pids in groups.items():
        found += [
            process for _key, process in probe_processes(owner, pids, lambda pid: _match_working_directory(pid, wanted))
        ]
    return found


def list_user_units(user):
    """Return the systemd units that have a process with the given UID."""
    return sorted({read_unit_name(pid) for pid, owner in list_processes() if owner[0] == user} - {""})


def read_unit_name(pid):
    """Return the systemd unit of a process, or ""."""
    for line in fs.read_text_or_empty(f"{PROC}/{pid}/cgroup").splitlines():
        _number, _sep, rest = line.partition(":")
        controllers, _sep, path = rest.partition(":")
        if controllers in ("", "name=systemd"):
            parts = [part for part in path.split("/") if re.search(r"\.(service|scope)$", part)]
            if parts:
                return parts[-1]
    return ""


def _read_process(pid):
    """Return a process's details. Raises ProcessLookupError if it has exited."""
    words = fs.read_text_or_empty(f"{PROC}/{pid}/cmdline").replace("\0", " ").split()
    process = {
        "pid": pid,
        "name": words[0] if words else "",
        "is_sentinel": any("sentinel" in word for word in words),
        "directory": _read_link(f"{PROC}/{pid}/cwd"),
        "unit": read_unit_name(pid),
    }
    # Read this last, to confirm that the process was alive during the other reads.
    program = _read_link(f"{PROC}/{pid}/exe")
    if not program:
        raise ProcessLookupError(pid)
    return {**process, "program": program.replace(" (deleted)", "")}


def _find_open_sockets(pid, inodes):
    """Return [(inode, process)] for the given sockets that a process has open. Raises PermissionError."""
    found = []
    directory = f"{PROC}/{pid}/fd"
    for name in fs.listdir(directory):
        try:
            opened = re.fullmatch(r"socket:\[(\d+)\]", os.readlink(f"{directory}/{name}"))
        except FileNotFoundError:  # The descriptor was closed.
            continue
        if opened and int(opened[1]) in inodes:
            found.append((int(opened[1]), _read_process(pid)))
    return found


def _match_working_directory(pid, directories):
    return [(pid, _read_process(pid))] if _get_file_id(f"{PROC}/{pid}/cwd") in directories else []


def _get_file_id(path):
    found = os.stat(path)  # Only the kernel can follow /proc/PID/cwd into another mount namespace.
    return found.st_dev, found.st_ino


def probe_processes(owner, pids, probe):
    """Call `probe(pid)` for each process of one OS user and combine the results. If root is denied, retry as that user.

    In a container, root may lack CAP_SYS_PTRACE and be unable to inspect other users' processes.
    """
    found, denied = _probe_each_process(pids, probe)
    return found + (run_as_user(owner, lambda: _probe_each_process(denied, probe)[0]) if denied else [])


def _probe_each_process(pids, probe):
    found, denied = [], []
    for pid in pids:
        try:
            found += probe(pid)
        except PermissionError:
            denied.append(pid)
        except OSError:  # The process has exited.
            continue
    return found, denied


def run_as_user(owner, probe):
    """Run `probe` in a child process as (uid, gid). Return its list, or [] if the child fails."""
    reader, writer = os.pipe()
    child = os.fork()
    if child == 0:
        try:
            os.setgroups([])
            os.setresgid(owner[1], owner[1], owner[1])
            os.setresuid(owner[0], owner[0], owner[0])
            os.environ["HOME"] = "/nonexistent"  # libpq fails if it cannot enter the home directory.
            with os.fdopen(writer, "w", encoding="utf-8") as pipe:
                json.dump(probe(), pipe)
        finally:
            os._exit(0)
    os.close(writer)
    with os.fdopen(reader, encoding="utf-8") as pipe:
        text = pipe.read()
    os.waitpid(child, 0)
    return json.loads(text) if text else []


def _read_link(path):
    try:
        return os.readlink(path)
    except OSError:
        return ""
