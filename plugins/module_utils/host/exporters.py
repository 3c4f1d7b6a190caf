"""Find the exporters whose ports systemd's IP filter does not protect.

systemd runs a unit without the filter if it cannot attach a BPF program, as in most containers. The same program counts
the packets for IPAccounting= (src/core/bpf-firewall.c), so a counted packet proves that the filter is in effect.
"""

from __future__ import annotations

import contextlib
import re
import socket
import typing

from .endpoint import is_loopback
from .findings import Finding, Severity
from .logs import read_command_output

UNITS = tuple(f"prometheus-{name}-exporter.service" for name in ("node", "redis", "postgres"))
PROPERTIES = "Id,ActiveState,ExecStart,IPAccounting,IPAddressDeny,IPIngressPackets"
# Some versions of systemctl print this for a missing counter, and others "[no data]".
NO_COUNTER = 2**64 - 1


class Exporter(typing.NamedTuple):
    unit: str
    address: str
    port: int


def find_unfiltered() -> list[Exporter]:
    """Return Cistern's running exporters that accept any client, unless a firewall rejects it."""
    found = []
    for properties in _read_properties(*UNITS):
        listen = re.search(r"-web\.listen-address[= ]\[?([^\s\]]+)\]?:(\d+)", properties.get("ExecStart", ""))
        if not listen or (properties["ActiveState"], properties["IPAccounting"]) != ("active", "yes"):
            continue
        exporter = Exporter(properties["Id"], listen[1], int(listen[2]))
        if not (is_loopback(exporter.address) or _is_filtered(exporter, properties)):
            found.append(exporter)
    return found


def describe_unfiltered() -> list[Finding]:
    """Return a warning about the exporters of find_unfiltered(), or []."""
    ports = ", ".join(str(each.port) for each in find_unfiltered())
    warning = Finding(
        "MONITORING_EXPORTER_EXPOSED",
        f"systemd's IP filter is not in effect, so any host can use the exporters on port {ports}",
        "Set `cistern_firewall: true` in the inventory, and run cistern.core.firewall",
        severity=Severity.WARNING,
    )
    return [warning] if ports else []


def _is_filtered(exporter: Exporter, properties: dict[str, str]) -> bool:
    if properties.get("IPIngressPackets") == "0":
        # No client has connected yet.
        with contextlib.suppress(OSError):
            socket.create_connection((exporter.address, exporter.port), timeout=5).close()
        properties = next(iter(_read_properties(exporter.unit)), {})
    packets = properties.get("IPIngressPackets", "")
    return bool(properties.get("IPAddressDeny")) and packets.isdigit() and 0 < int(packets) < NO_COUNTER


def _read_properties(*units: str) -> list[dict[str, str]]:
    blocks = read_command_output("systemctl", "show", "--property", PROPERTIES, *units).split("\n\n")
    return [dict(re.findall(r"^(\w+)=(.*)$", block, re.MULTILINE)) for block in blocks]
