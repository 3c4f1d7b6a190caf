"""What the modules redis_observe and redis_sentinel report about a Sentinel."""

from __future__ import annotations

from dataclasses import dataclass, field

from ...host.access import Connection, Revocation
from ...host.certificate import CertificateState
from ...host.files import Diff
from ...host.findings import Finding
from ..restarts import RestartReason
from .spec import Phase


@dataclass(frozen=True)
class MonitorSummary:
    """A deployment as this Sentinel sees it. The controller predicts from it whether a switchover would work."""

    # The endpoints of the primary and of the reachable replicas.
    primary: str
    replicas: list[str]
    has_quorum: bool
    # Whether the Sentinel's login to the instances stays valid in this run.
    has_credentials: bool


@dataclass(frozen=True)
class SentinelSummary:
    running: bool
    # None without TLS.
    tls_port: str | None
    # announce-ip and announce-port.
    announced: tuple[str, str]
    # Whether a password in the inventory grants all commands.
    accepts_login: bool
    # By deployment name, for the inventory's deployments that it monitors.
    monitors: dict[str, MonitorSummary]

    @property
    def uses_tls(self) -> bool:
        return self.tls_port is not None


@dataclass(frozen=True)
class UnmanagedSentinel:
    """The settings of a Sentinel that monitors a deployment of the inventory, but that Cistern has not configured."""

    bind: list[str]
    port: int
    # Whether its clients need no password, and whether they have the inventory's.
    is_open: bool
    has_same_password: bool
    # {deployment: {quorum or option: value}}
    monitors: dict[str, dict[str, int]]


@dataclass(frozen=True)
class SentinelReport:
    """The result of inspecting a Sentinel. A field keeps its default if the inspection ended early."""

    # Whether a run would change it. True also if the changes cannot be planned.
    differs: bool = True
    # The planned steps, or the reason why they cannot be planned. Contains no secrets.
    differences: list[str] = field(default_factory=list)
    # Whether a planned step changes how clients connect or log in, whichever deployment they use.
    affects_clients: bool = False
    # The listen addresses in sentinel.conf, if Cistern wrote it.
    bind: list[str] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)
    # The errors that must stop the playbook before it changes anything.
    errors: list[Finding] = field(default_factory=list)
    # What the run would take from its clients, and their connections if its addresses, ports or TLS settings change.
    revocations: list[Revocation] = field(default_factory=list)
    connections: list[Connection] = field(default_factory=list)
    # {deployment name: problems}, without the healthy deployments.
    health: dict[str, list[Finding]] | None = None
    certificate: CertificateState = field(default_factory=CertificateState)
    summary: SentinelSummary | None = None
    unmanaged: UnmanagedSentinel | None = None


@dataclass(frozen=True)
class SentinelResult:
    """The result of the module redis_sentinel, which documents it."""

    changed: bool = False
    steps: list[str] = field(default_factory=list)
    diff: list[Diff] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)
    pending: list[str] = field(default_factory=list)
    restart_reasons: list[RestartReason] = field(default_factory=list)
    phases: list[Phase] = field(default_factory=list)
    has_old_password: bool = False
    has_old_admin_password: bool = False
    version: str = ""
    health: dict[str, list[Finding]] | None = None
