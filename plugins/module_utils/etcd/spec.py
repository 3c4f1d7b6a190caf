"""The desired state of a member of the etcd cluster that Patroni uses, and the member's fixed names and paths."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Annotated, Literal

from ..host.certificate import Certificate
from ..host.files import File
from ..host.findings import Finding
from ..host.records import OPAQUE

PACKAGE, USER, UNIT = "etcd-server", "etcd", "cistern-etcd.service"
UNIT_FILE = f"/etc/systemd/system/{UNIT}"
DATA_DIR, TLS_DIR = "/var/lib/cistern-etcd", "/etc/ssl/cistern-etcd"
# Exists only during a member's first start, so that a member that loses its data cannot create a second cluster.
FIRST_START_FILE = "/run/cistern-etcd.env"

# Each phase ends on all members before the next one starts.
Phase = Literal["prepare", "bootstrap", "restart", "certificate", "remove", "join", "verify"]


@dataclass(frozen=True)
class Peer:
    """A member in the inventory."""

    name: str
    address: str
    client_port: int
    peer_port: int
    client_url: str
    peer_url: str


@dataclass(frozen=True)
class EtcdSpec:
    """The option `member` of the module etcd_member, which documents it."""

    name: str
    members: list[Annotated[Peer, OPAQUE]]
    bind: str
    ports: list[int]
    files: Sequence[File]
    tls: Annotated[Certificate, OPAQUE]
    confirm: list[str] = field(default_factory=list)
    # The plan for the whole cluster. `new_cluster_id` is set only if this run creates the cluster.
    new_cluster_id: str = ""
    empty: list[str] = field(default_factory=list)
    excluded: list[str] = field(default_factory=list)
    changes_ca: bool = False

    @property
    def local(self) -> Peer:
        return next(each for each in self.members if each.name == self.name)


@dataclass(frozen=True)
class EtcdRequest:
    """The options of the module etcd_member."""

    member: EtcdSpec
    phase: Phase


@dataclass(frozen=True)
class EtcdResult:
    """The result of the module etcd_member, which documents it."""

    changed: bool = False
    steps: list[str] = field(default_factory=list)
    pending: list[str] = field(default_factory=list)
    health: list[Finding] | None = None
