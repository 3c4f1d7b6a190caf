"""Format and compare server addresses."""

import ipaddress
import typing

LOOPBACK = ("127.0.0.1", "::1", "localhost")
# The loopback address to connect to for each wildcard bind address.
WILDCARD_TO_LOOPBACK = {"*": "127.0.0.1", "0.0.0.0": "127.0.0.1", "::": "::1", "::*": "::1"}


def normalize_host_name(name):
    """Normalize a host name for comparison: lowercase, without a trailing dot."""
    return str(name).lower().rstrip(".")


def convert_to_connect_address(address):
    """Return the address to connect to for a Redis bind address, which may be a wildcard or have a `-` prefix."""
    address = str(address).lstrip("-")
    return WILDCARD_TO_LOOPBACK.get(address, address)


def is_loopback(address):
    """Return whether an address or name is loopback. Convert wildcard bind addresses first."""
    try:
        return ipaddress.ip_address(str(address).partition("%")[0]).is_loopback
    except ValueError:
        return normalize_host_name(address) == "localhost"


class Endpoint(typing.NamedTuple):
    """An IP address or host name, a port, and whether the port uses TLS."""

    address: str
    port: int
    tls: bool = False

    def format_for_comparison(self):
        """Return "address port" with the address in canonical form, for comparison."""
        try:
            address = str(ipaddress.ip_address(self.address))
        except ValueError:
            address = normalize_host_name(self.address)
        return f"{address} {self.port}"

    def __str__(self):
        """Return address:port, with an IPv6 address in brackets."""
        address = str(self.address)
        return f"[{address}]:{self.port}" if ":" in address else f"{address}:{self.port}"
