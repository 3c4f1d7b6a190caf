"""List this machine's IP addresses, and test whether a server can bind to an address."""

import errno
import re
import socket

from . import fs

TRIE, IPV6 = "/proc/net/fib_trie", "/proc/net/if_inet6"
# Documentation addresses, used to look up the source address of the default route. No packet is sent.
PROBE_DESTINATIONS = ((socket.AF_INET, "192.0.2.1"), (socket.AF_INET6, "2001:db8::1"))
UNAVAILABLE_ERRNOS = (errno.EADDRNOTAVAIL, errno.EAFNOSUPPORT)


def find_unbindable_addresses(addresses):
    """Return the IP addresses that cannot be bound on this machine. Host names are ignored."""
    return [address for address in dict.fromkeys(addresses) if not _can_listen(address)]


def _can_listen(address):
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


def list_local_addresses():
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


def _find_source_address(family, destination):
    try:
        with socket.socket(family, socket.SOCK_DGRAM) as probe:
            probe.connect((destination, 9))
            return [probe.getsockname()[0]]
    except OSError:  # No route.
        return []
