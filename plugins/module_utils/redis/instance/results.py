"""What the modules redis_observe and redis_config report about an instance."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Literal

from ...host.access import Connection, Revocation
from ...host.certificate import CertificateState
from ...host.files import Diff
from ...host.findings import Finding
from ..cluster.state import NodeView
from ..data_sets import DataSet
from ..restarts import RestartReason
from ..source_spec import Following, SourceState


@dataclass(frozen=True)
class InstanceHealth:
    """The problems of an instance, and those of its deployment as seen from that instance."""

    instance: list[Finding] = field(default_factory=list)
    deployment: list[Finding] = field(default_factory=list)
    # None unless the instance follows an external primary.
    following: Following | None = None


@dataclass(frozen=True)
class PrimaryCandidate:
    """An instance with data, in a deployment that has no established primary. The controller chooses among them."""

    # A description of its data, for messages.
    data: str
    running: bool
    # Whether it is running and found no other instance with keys.
    is_elected: bool
    # Whether it is elected, but the inventory's address and password do not reach it.
    is_hidden: bool
    # Whether the operator has accepted the loss of its data.
    confirmed: bool


@dataclass(frozen=True)
class StoppedInstance:
    """A stopped instance of a replicated deployment. Only the controller can compare the data of several."""

    # The host that would be its primary after a start, possibly its own host.
    primary: str | None
    # The data that it would start with.
    data: DataSet
    unit: str
    confirmed: bool
    # Whether only a run can start it, because its data files need a repair.
    needs_repair: bool = False
    # The unreachable members that may have newer data, unless the operator has confirmed its loss.
    awaited: list[str] = field(default_factory=list)


@dataclass(frozen=True)
class RolloutState:
    """The facts that the controller needs to change a replicated instance's address or port, or to restart it."""

    running: bool
    is_primary: bool
    # Whether it runs without keys and without replicas.
    is_unused: bool
    # replica-announce-ip and replica-announce-port.
    announced: tuple[str | None, str | None]
    # Whether a restart is pending, and whether it is required for listening on the new address or port.
    restarts: bool
    listens_after_restart: bool
    # Its replica-priority in the inventory, and {endpoint: current priority} of the reachable instances.
    wanted_priority: int
    priorities: dict[str, int]
    # The endpoints of its replicas, and the primary that each Sentinel reports.
    replicas: list[str]
    elected: list[str]


@dataclass(frozen=True)
class InstalledInstance:
    """An instance as the files that Cistern wrote describe it. It may be stopped."""

    # redis_instance
    name: str
    # "" if the header of a custom template lacks it.
    deployment: str
    mode: str
    # The plaintext port and the TLS port, if they are open.
    ports: list[int]
    bind: list[str]
    # In replication and Sentinel mode.
    announced_address: str = ""
    announced_port: int = 0


@dataclass(frozen=True)
class InstanceReport:
    """The result of inspecting an instance. A field keeps its default if the inspection ended early."""

    # Whether a run would change it. True also if the changes cannot be planned.
    differs: bool = True
    # The planned steps, or the reason why they cannot be planned. Contains no secrets.
    differences: list[str] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)
    # The errors that must stop the playbook before it changes anything.
    errors: list[Finding] = field(default_factory=list)
    # What the run would take from its clients, and their connections if its addresses, ports or TLS settings change.
    revocations: list[Revocation] = field(default_factory=list)
    connections: list[Connection] = field(default_factory=list)
    has_keys: bool = False
    # {directive: present value} of a server in use, for those that a default would replace.
    reset_settings: dict[str, str] = field(default_factory=dict)
    # The present maxmemory-policy, or "" for an unused server. None if the new redis.conf enables no AOF.
    policy_with_aof: str | None = None
    # The users that the run removes because their entries were deleted from redis_users.
    deleted_users: list[str] = field(default_factory=list)
    # Whether it runs without all of its data, and could replace the files that may have the rest.
    endangers_files: bool = False
    # None for an instance that Cistern has not configured yet. Only then are the machine's other instances listed.
    installed: InstalledInstance | None = None
    other_installed: list[InstalledInstance] = field(default_factory=list)
    # None if the inspection ended early.
    health: InstanceHealth | None = None
    # Whether a planned step could end an outage. If not, the option `probe` fills in the problems of the deployment.
    may_recover: bool = True
    unavailable: list[Finding] | None = None
    # {directive: the reason why the installed server rejects it}
    rejected: dict[str, str] = field(default_factory=dict)
    # Whether the installed server rejects the new redis.conf without naming a directive.
    is_config_rejected: bool = False
    # {baseline directive: its value from an included file or a custom template, or None if it is unset}
    baseline_overrides: dict[str, str | list[str] | None] = field(default_factory=dict)
    # The running version, whether a restart is pending, and the errors that a restart would cause.
    version: str | None = None
    needs_restart: bool = False
    restart_risks: list[Finding] = field(default_factory=list)
    # One of tls.LEVELS, or "" for an instance that Cistern has not configured yet.
    tls: str = ""
    certificate: CertificateState = field(default_factory=CertificateState)
    # Whether it runs with `tls-auth-clients yes`.
    requires_client_certificates: bool = False
    # Whether the proxies' login exists before this run.
    admits_proxies: bool = False
    # Addresses of clients that still connect without TLS although the server offers it.
    plaintext_clients: list[str] = field(default_factory=list)
    # Addresses of clients that still connect with TLS although the inventory disables it.
    tls_clients: list[str] = field(default_factory=list)
    # None for a standalone or stopped instance.
    role: Literal["primary", "replica"] | None = None
    # False only for a replica whose link is down.
    is_linked: bool = True
    # If its redis_password changes: the hosts of the running instances and Sentinels that still use the old one.
    outdated_members: list[str] = field(default_factory=list)
    rollout: RolloutState | None = None
    candidate: PrimaryCandidate | None = None
    stopped: StoppedInstance | None = None
    # With an external primary: its state if this member is about to follow it, whether the deployment was promoted,
    # and the member's modules.
    new_source: SourceState | None = None
    is_promoted: bool = False
    modules: list[str] | None = None
    # In cluster mode: this node's view, and the names in cistern_confirm.
    node: NodeView | None = None
    confirm: list[str] = field(default_factory=list)


@dataclass(frozen=True)
class ConfigResult:
    """The result of the module redis_config, which documents it."""

    changed: bool = False
    steps: list[str] = field(default_factory=list)
    diff: list[Diff] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)
    pending: list[str] = field(default_factory=list)
    restart_reasons: list[RestartReason] = field(default_factory=list)
    version: str = ""
    role: Literal["primary", "replica"] | None = None
    health: InstanceHealth | None = None
    available: bool = False
    start_failed: bool = False
    awaits_replicas: bool = False
    is_synchronized: bool = False
