"""List this machine's IP addresses, test whether a server can bind to an address, and resolve host names."""

from __future__ import annotations

import errno
import re
import socket
import threading
import time
from collections.abc import Collection, Iterable
from dataclasses import dataclass, replace

from . import fs
from .endpoint import normalize_host_name

TRIE, IPV6 = "/proc/net/fib_trie", "/proc/net/if_inet6"
# Documentation addresses, used to look up the source address of the default route. No packet is sent.
PROBE_DESTINATIONS = ((socket.AF_INET, "192.0.2.1"), (socket.AF_INET6, "2001:db8::1"))
UNAVAILABLE_ERRNOS = (errno.EADDRNOTAVAIL, errno.EAFNOSUPPORT)


def find_unbindable_addresses(addresses: Iterable[str]) -> list[str]:
    """Return the IP addresses that cannot be bound on this machine. Host names are ignored."""
    return [address for address in dict.fromkeys(addresses) if not _can_listen(address)]


def _can_listen(address: str) -> bool:
    try:
        family, kind, _protocol, _name, socket_address = socket.getaddrinfo(
            address, 0, type=socket.SOCK_STREAM, flags=socket.AI_NUMERICHOST
        )[0]
    except socket.gaierror:
        return True
    try:
        with socket.socket(family, kind) as probe:
            probe.bind(socket_address)
    except OSError as error:
        return error.errno not in UNAVAILABLE_ERRNOS
    return True


def list_local_addresses() -> list[str]:
    """Return the machine's non-loopback addresses, starting with the source addresses of the default routes."""
    found = [
        address for family, destination in PROBE_DESTINATIONS for address in _find_source_address(family, destination)
    ]
    if fs.exists(TRIE):
        with fs.open(TRIE, encoding="ascii") as file:
            found += re.findall(r"\|-- (\S+)\n\s+/32 host LOCAL", file.read())
    if fs.exists(IPV6):
        with fs.open(IPV6, encoding="ascii") as file:
            # The fourth field is the scope; 00 is global.
            rows = [line.split() for line in file]
        found += [socket.inet_ntop(socket.AF_INET6, bytes.fromhex(row[0])) for row in rows if row[3] == "00"]
    return list(dict.fromkeys(address for address in found if not address.startswith("127.") and address != "::1"))


def _find_source_address(family: int, destination: str) -> list[str]:
    try:
        with socket.socket(family, socket.SOCK_DGRAM) as probe:
            probe.connect((destination, 9))
            return [probe.getsockname()[0]]
    except OSError:  # No route.
        return []


# -- Resolve host names with this machine's resolver.

HOSTS = "/etc/hosts"
SECONDS = 3
TIMED_OUT = f"no response within {SECONDS} s"


@dataclass(frozen=True)
class Resolution:
    # In the resolver's order.
    addresses: list[str]
    # The cause, if there are no addresses.
    error: str = ""
    in_etc_hosts: bool = False
    # The names that the addresses resolve back to. None if they were not requested, or did not arrive in time.
    reverse_names: list[str] | None = None


def resolve_host_names(
    names: Collection[str], seconds: float = SECONDS, reverse: bool = False
) -> dict[str, Resolution]:
    """Resolve names concurrently, waiting at most `seconds`."""
    listed = read_etc_hosts() if names else set()
    found = {name: Resolution([], TIMED_OUT, normalize_host_name(name) in listed) for name in names}

    def resolve(name: str) -> None:
        found[name] = Resolution(*_resolve_host_name(name), normalize_host_name(name) in listed)
        if reverse:
            found[name] = replace(found[name], reverse_names=_list_reverse_names(found[name].addresses))

    # Unlike a thread pool, daemon threads do not block the exit of the process if they hang.
    threads = [threading.Thread(target=resolve, args=(name,), daemon=True) for name in found]
    for thread in threads:
        thread.start()
    deadline = time.monotonic() + seconds
    for thread in threads:
        thread.join(max(0, deadline - time.monotonic()))
    return dict(found)


def _resolve_host_name(name: str) -> tuple[list[str], str]:
    try:
        answers = socket.getaddrinfo(name, None, type=socket.SOCK_STREAM)
    except (OSError, UnicodeError) as error:
        return [], getattr(error, "strerror", None) or str(error)
    return list(dict.fromkeys(str(answer[4][0]) for answer in answers)), ""


def _list_reverse_names(addresses: Iterable[str]) -> list[str] | None:
    """Look the addresses up as PostgreSQL does (check_hostname in src/backend/libpq/hba.c)."""
    names = []
    for address in addresses:
        try:
            names.append(socket.getnameinfo((address, 0), socket.NI_NAMEREQD)[0])
        except OSError as error:
            if error.errno != socket.EAI_NONAME:
                return None
    return names


def read_etc_hosts() -> set[str]:
    """Return the normalized host names in /etc/hosts."""
    try:
        with fs.open(HOSTS, encoding="utf-8", errors="replace") as file:
            return {normalize_host_name(word) for line in file for word in line.partition("#")[0].split()[1:]}
    except OSError:
        return set()
