"""The observed state of an etcd member and of its cluster."""

from __future__ import annotations

from dataclasses import dataclass, field

from ..host.files import FileState
from ..host.findings import Finding
from ..host.systemd import UnitState


@dataclass(frozen=True)
class Member:
    """A member that the cluster lists."""

    # A decimal number.
    id: str
    # The hexadecimal ID, if the member has never started.
    name: str
    peer_url: str
    client_url: str
    # Whether it is part of a quorum. An alarm does not change this.
    is_healthy: bool
    # The alarms that it or a removed member has raised, such as NOSPACE. Any alarm blocks all writes.
    alarms: list[str] = field(default_factory=list)


@dataclass(frozen=True)
class EtcdState:
    unit: UnitState
    files: dict[str, FileState | None]
    # The reason to replace the certificate.
    renewal: Finding | None
    has_data: bool
    # Empty without a quorum.
    members: list[Member]
