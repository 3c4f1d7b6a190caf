"""Find processes by socket or working directory, and TCP sockets by port, from /proc."""

from __future__ import annotations

import dataclasses
import ipaddress
import json
import os
import re
import subprocess
import sys
from collections.abc import Callable, Collection, Iterable, Iterator
from dataclasses import dataclass, field
from typing import NamedTuple, TypeVar

from .. import fs, records
from ..access import Connection

PROC = "/proc"
T = TypeVar("T")
# UID and GID.
Owner = tuple[int, int]


@dataclass(frozen=True)
class Process:
    """Unknown values are ""."""

    pid: int
    # The executable, and argv[0]. The other arguments may be secret.
    program: str = ""
    name: str = ""
    is_sentinel: bool = False
    # The working directory.
    directory: str = ""
    unit: str = ""


@dataclass(frozen=True)
class Listener:
    port: int
    address: str
    user: str
    process: Process | None = None
    # If the process cannot be identified: the systemd units that run as the socket's user.
    suspects: list[str] = field(default_factory=list)


@dataclass(frozen=True)
class _OpenSocket:
    inode: int
    process: Process


class _Socket(NamedTuple):
    port: int
    address: str
    uid: int
    inode: int


def list_processes() -> list[tuple[int, Owner]]:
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


def group_by_owner(processes: Iterable[tuple[int, Owner]]) -> dict[Owner, list[int]]:
    groups: dict[Owner, list[int]] = {}
    for pid, owner in processes:
        groups.setdefault(owner, []).append(pid)
    return groups


def find_socket_owners(sockets: dict[int, int]) -> dict[int, Process]:
    """Return {socket inode: the process that has it open} for `sockets`, which is {inode: uid}.

    Sockets without a visible process are omitted.
    """
    found: dict[int, Process] = {}
    groups = group_by_owner(list_processes())
    # Start with the processes of the user who created the socket.
    for owner in sorted(groups, key=lambda owner: owner[0] not in sockets.values()):
        if len(found) == len(sockets):
            break
        held = probe_processes(owner, groups[owner], lambda pid: _find_open_sockets(pid, sockets), _OpenSocket)
        for each in held:
            found.setdefault(each.inode, each.process)
    return found


def find_by_working_directory(directories: Iterable[str], names: tuple[str, ...]) -> list[Process]:
    """Return the processes whose working directory is in `directories` and whose name starts with one of `names`."""
    # Compare inodes: a path may be a symlink, or name a different directory inside a container.
    wanted = {_get_file_id(directory) for directory in directories if fs.isdir(directory)}
    running = list_processes() if wanted else []
    named = [each for each in running if fs.read_text_or_empty(f"{PROC}/{each[0]}/comm").startswith(names)]
    return [
        process
        for owner, pids in group_by_owner(named).items()
        for process in probe_processes(owner, pids, lambda pid: _match_working_directory(pid, wanted), Process)
    ]


def list_user_units(user: int) -> list[str]:
    """Return the systemd units that have a process with the given UID."""
    return sorted({read_unit_name(pid) for pid, owner in list_processes() if owner[0] == user} - {""})


def read_unit_name(pid: int) -> str:
    """Return the systemd unit of a process, or ""."""
    for line in fs.read_text_or_empty(f"{PROC}/{pid}/cgroup").splitlines():
        _number, _sep, rest = line.partition(":")
        controllers, _sep, path = rest.partition(":")
        if controllers in ("", "name=systemd"):
            parts = [part for part in path.split("/") if re.search(r"\.(service|scope)$", part)]
            if parts:
                return parts[-1]
    return ""


def _read_process(pid: int) -> Process:
    """Return a process's details. Raises ProcessLookupError if it has exited."""
    words = fs.read_text_or_empty(f"{PROC}/{pid}/cmdline").replace("\0", " ").split()
    directory, unit = _read_link(f"{PROC}/{pid}/cwd"), read_unit_name(pid)
    # Read this last, to confirm that the process was alive during the other reads.
    program = _read_link(f"{PROC}/{pid}/exe").replace(" (deleted)", "")
    if not program:
        raise ProcessLookupError(pid)
    return Process(pid, program, words[0] if words else "", any("sentinel" in word for word in words), directory, unit)


def _find_open_sockets(pid: int, inodes: Collection[int]) -> list[_OpenSocket]:
    """Return those of the given sockets that a process has open. Raises PermissionError."""
    found = []
    directory = f"{PROC}/{pid}/fd"
    for name in fs.listdir(directory):
        try:
            opened = re.fullmatch(r"socket:\[(\d+)\]", os.readlink(f"{directory}/{name}"))
        except FileNotFoundError:  # The descriptor was closed.
            continue
        if opened and int(opened[1]) in inodes:
            found.append(_OpenSocket(int(opened[1]), _read_process(pid)))
    return found


def _match_working_directory(pid: int, directories: Collection[tuple[int, int]]) -> list[Process]:
    return [_read_process(pid)] if _get_file_id(f"{PROC}/{pid}/cwd") in directories else []


def _get_file_id(path: str) -> tuple[int, int]:
    found = os.stat(path)  # Only the kernel can follow /proc/PID/cwd into another mount namespace.
    return found.st_dev, found.st_ino


def probe_processes(owner: Owner, pids: list[int], probe: Callable[[int], list[T]], item_type: type[T]) -> list[T]:
    """Call `probe(pid)` for each process of one OS user and combine the results. If root is denied, retry as that user.

    In a container, root may lack CAP_SYS_PTRACE and be unable to inspect other users' processes.
    """
    found, denied = _probe_each_process(pids, probe)
    return found + (run_as_user(owner, lambda: _probe_each_process(denied, probe)[0], item_type) if denied else [])


def _probe_each_process(pids: list[int], probe: Callable[[int], list[T]]) -> tuple[list[T], list[int]]:
    found, denied = [], []
    for pid in pids:
        try:
            found += probe(pid)
        except PermissionError:
            denied.append(pid)
        except OSError:  # The process has exited.
            continue
    return found, denied


def run_as_user(owner: Owner, probe: Callable[[], list[T]], item_type: type[T]) -> list[T]:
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
                json.dump(records.dump(probe()), pipe)
        finally:
            os._exit(0)
    os.close(writer)
    with os.fdopen(reader, encoding="utf-8") as pipe:
        text = pipe.read()
    os.waitpid(child, 0)
    return [records.load(item_type, each) for each in json.loads(text or "[]")]


def _read_link(path: str) -> str:
    try:
        return os.readlink(path)
    except OSError:
        return ""


# -- List the TCP listeners of this machine and their clients, from /proc/net.


TABLES = ("/proc/net/tcp", "/proc/net/tcp6")
LISTENS, CONNECTED = "0A", "01"


def list_listening_sockets(ports: Iterable[int]) -> list[Listener]:
    """List the TCP sockets that listen on the given ports, and the processes that own them."""
    wanted = set(ports)
    found = [each for table in TABLES for each in _read_listeners(table, wanted)]
    holders = find_socket_owners({each.inode: each.uid for each in found}) if found else {}
    if any(process.pid == 1 for process in holders.values()):
        sockets = _list_socket_units()
        for each in found:
            if each.inode in holders and holders[each.inode].pid == 1:
                holders[each.inode] = dataclasses.replace(holders[each.inode], unit=sockets.get(each.port, ""))
    return [
        Listener(
            each.port,
            each.address,
            fs.get_user_name(each.uid),
            holders.get(each.inode),
            [] if each.inode in holders else list_user_units(each.uid),
        )
        for each in found
    ]


def _list_socket_units() -> dict[int, str]:
    """Map each port that a systemd socket unit listens on to the name of that unit."""
    command = ["systemctl", "list-sockets", "--all", "--full", "--no-legend"]
    lines = subprocess.run(command, capture_output=True, text=True, check=False).stdout.splitlines()
    listeners = [(words[0].rpartition(":")[2], words[1]) for words in map(str.split, lines) if len(words) > 1]
    return {int(port): unit for port, unit in listeners if port.isdigit()}


def _read_listeners(table: str, ports: Collection[int]) -> Iterator[_Socket]:
    """Yield each socket in a /proc/net table that listens on one of the ports."""
    if not fs.exists(table):  # A kernel without IPv6.
        return
    with fs.open(table, encoding="ascii") as lines:
        next(lines, None)
        for line in lines:
            words = line.split()
            if words[3] != LISTENS:
                # The kernel lists listening sockets first, so the many connections can be skipped.
                return
            address, _sep, port = words[1].partition(":")
            if int(port, 16) in ports:
                yield _Socket(int(port, 16), decode_proc_net_address(address), int(words[7]), int(words[9]))


def list_connected_clients(port: int) -> set[tuple[str, int]]:
    """Return {(address, port)} of the clients connected to a local port."""
    return {*map_connections([port])}


def map_connections(ports: Collection[int]) -> dict[tuple[str, int], Connection]:
    """Return the connections to these local ports, by the client's address and port."""
    found = {}
    for table in filter(fs.exists, TABLES):
        with fs.open(table, encoding="ascii") as lines:
            for _number, own, other, state, *_more in map(str.split, lines):
                if state == CONNECTED and (port := int(own[-4:], 16)) in ports:
                    address, client = (decode_proc_net_address(each[:-5]) for each in (own, other))
                    found[client, int(other[-4:], 16)] = Connection(address, port, client)
    return found


def decode_proc_net_address(text: str) -> str:
    """Decode an address in /proc/net/tcp or tcp6. For example, 0100007F is 127.0.0.1."""
    raw = bytes.fromhex(text)
    if sys.byteorder == "little":
        raw = b"".join(raw[index : index + 4][::-1] for index in range(0, len(raw), 4))
    address = ipaddress.ip_address(raw)
    return str(getattr(address, "ipv4_mapped", None) or address)
