"""The result of the action redis_check. The mappings load their entries on access, which keeps lookups cheap."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field

from ...module_utils.host.claims.spec import Claims
from ..common.hostvars import HostVariables
from ..common.results import Register, Results
from .deployments import Deployment, Leaving, SentinelNode
from .scope import Scope


@dataclass(frozen=True)
class MachineSettings:
    """The settings of one inventory host that depend on all instances of its machine."""

    # Whether it applies the machine-wide settings. One host in the play does so for each machine.
    is_owner: bool
    # Whether it acts for its deployment on this machine. One host in the play does so.
    is_first: bool
    # The highest tcp-backlog of the machine's instances.
    tcp_backlog: int
    # Whether any instance on the machine uses TLS.
    has_tls: bool = False


@dataclass(frozen=True)
class Members:
    """The hosts of a deployment, including the instances that are being removed."""

    instances: list[str]
    sentinels: list[str] = field(default_factory=list)


@dataclass(frozen=True)
class Upgrade:
    # redis_version
    version: str
    # Whether the release series changes.
    changes_format: bool
    # Whether backups are configured and packages will be installed.
    needs_backup: bool


@dataclass(frozen=True)
class Selection:
    """The hosts that the role continues with after all hosts have been observed."""

    # The instances and the Sentinels to provision, and both together.
    instances: list[str] = field(default_factory=list)
    sentinels: list[str] = field(default_factory=list)
    hosts: list[str] = field(default_factory=list)
    # `hosts`, and the hosts that have other changes or run the health check.
    active: list[str] = field(default_factory=list)
    reached: list[str] = field(default_factory=list)
    unreachable: list[str] = field(default_factory=list)
    # The clusters whose topology needs changes.
    clusters: list[str] = field(default_factory=list)
    # {deployment: the primary to reconfigure before its replicas}
    moved_primaries: dict[str, str] = field(default_factory=dict)
    # {host that runs the final health check: timeout in seconds}
    verify: dict[str, int] = field(default_factory=dict)


@dataclass(frozen=True)
class CheckResult:
    """During a removal, `deployments`, `sentinels` and `instances` omit the servers in `leaving`."""

    # Identifies the first check, so that a later play does not use this play's result of the second.
    id: str = ""
    deployments: Mapping[str, Deployment] = field(default_factory=dict)
    members: Mapping[str, Members] = field(default_factory=dict)
    instances: list[str] = field(default_factory=list)
    # By host.
    sentinels: Mapping[str, SentinelNode] = field(default_factory=dict)
    machines: Mapping[str, MachineSettings] = field(default_factory=dict)
    claims: Mapping[str, Claims] = field(default_factory=dict)
    # {DNS name of a member: its IP address for the rest of the run}
    resolved_names: Mapping[str, str] = field(default_factory=dict)
    # The deployments that an application host reaches through its proxy.
    proxied: list[str] = field(default_factory=list)
    leaving: Leaving = field(default_factory=Leaving)
    # None unless an operation has a target.
    scope: Scope | None = None
    # Only the second check, which follows the inspection of the hosts, fills these in. `upgrades` is by deployment.
    upgrades: Mapping[str, Upgrade] = field(default_factory=dict)
    selected: Selection = field(default_factory=Selection)

    def covers(self, deployment: str) -> bool:
        """Whether this run may change a deployment."""
        return not self.scope or deployment in self.scope.deployments


def read_latest(results: Results) -> CheckResult | None:
    """Return the result of this play's second check, or else of the first. Their TLS levels may differ."""
    first, second = (results.get(register, CheckResult) for register in (Register.REDIS_CHECK, Register.REDIS_PLAN))
    return second if first and second and second.id == first.id else first


def read_scope(variables: HostVariables) -> Scope | None:
    """Return the scope of the Redis operation that has included the current role, or None."""
    is_operation = variables.get("__cistern_operation", "").startswith("redis_")
    check = variables.inventory.results.get(Register.REDIS_CHECK, CheckResult) if is_operation else None
    return check.scope if check else None
