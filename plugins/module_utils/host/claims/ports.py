"""List the TCP listeners of this machine and their clients, from /proc/net."""

import ipaddress
import pwd
import subprocess
import sys

from .. import fs
from . import processes

TABLES = ("/proc/net/tcp", "/proc/net/tcp6")
LISTENS, CONNECTED = "0A", "01"


def list_listening_sockets(ports):
    """List the TCP sockets that listen on the given ports, and the processes that own them.

    Return [{port, address, user, process, suspects}]. If the owning process cannot be identified, `process` is None and
    `suspects` lists the systemd units that run as the socket's user.
    """
    found = [each for table in TABLES for each in _read_listeners(table, set(ports))]
    holders = processes.find_socket_owners({each["inode"]: each["uid"] for each in found}) if found else {}
    if any(process["pid"] == 1 for process in holders.values()):
        sockets = _list_socket_units()
        for each in found:
            if holders.get(each["inode"], {}).get("pid") == 1:
                holders[each["inode"]] = {**holders[each["inode"]], "unit": sockets.get(each["port"], "")}
    return [
        {
            "port": each["port"],
            "address": each["address"],
            "user": _get_user_name(each["uid"]),
            "process": holders.get(each["inode"]),
            "suspects": [] if each["inode"] in holders else processes.list_user_units(each["uid"]),
        }
        for each in found
    ]


def _list_socket_units():
    """Map each port that a systemd socket unit listens on to the name of that unit."""
    command = ["systemctl", "list-sockets", "--all", "--full", "--no-legend"]
    lines = subprocess.run(command, capture_output=True, text=True, check=False).stdout.splitlines()
    listeners = [(words[0].rpartition(":")[2], words[1]) for words in map(str.split, lines) if len(words) > 1]
    return {int(port): unit for port, unit in listeners if port.isdigit()}


def _read_listeners(table, ports):
    """Yield {port, address, uid, inode} for each socket in a /proc/net table that listens on one of the ports."""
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
                yield {
                    "port": int(port, 16),
                    "address": decode_proc_net_address(address),
                    "uid": int(words[7]),
                    "inode": int(words[9]),
                }


def list_connected_clients(port):
    """Return {(address, port)} of the clients connected to a local port."""
    found = set()
    for table in filter(fs.exists, TABLES):
        with fs.open(table, encoding="ascii") as lines:
            for _number, own, other, state, *_more in map(str.split, lines):
                if state == CONNECTED and int(own.rpartition(":")[2], 16) == port:
                    address, _colon, number = other.partition(":")
                    found.add((decode_proc_net_address(address), int(number, 16)))
    return found


def decode_proc_net_address(text):
    """Decode an address in /proc/net/tcp or tcp6. For example, 0100007F is 127.0.0.1."""
    raw = bytes.fromhex(text)
    if sys.byteorder == "little":
        raw = b"".join(raw[index : index + 4][::-1] for index in range(0, len(raw), 4))
    address = ipaddress.ip_address(raw)
    return str(getattr(address, "ipv4_mapped", None) or address)


def _get_user_name(uid):
    try:
        return pwd.getpwuid(uid).pw_name
    except KeyError:
        return str(uid)
