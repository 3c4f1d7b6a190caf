"""The observed state of a Sentinel."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Literal

from ...host.files import FileState
from ...host.findings import Finding
from ...host.startup import StartCheck
from ...host.systemd import UnitState
from . import conf


@dataclass(frozen=True)
class Login:
    """An ACL user of the Sentinel."""

    # SHA-256 hashes, or conf.NO_PASSWORD.
    passwords: list[str] = field(default_factory=list)
    access: Literal["full", "discovery", "other"] = "other"


@dataclass(frozen=True)
class Peer:
    """Another Sentinel that responds."""

    # The inventory host, or else the endpoint.
    name: str
    has_acl: bool = True
    # Whether it accepts cistern-admin with the inventory's password, and whether it logs in to its peers with them.
    accepts: bool = False
    uses: bool = False


@dataclass(frozen=True)
class Members:
    """The endpoints of a monitor's replicas and of its other Sentinels."""

    replicas: list[str] = field(default_factory=list)
    sentinels: list[str] = field(default_factory=list)


@dataclass(frozen=True)
class LocalSentinelState:
    files: dict[str, FileState | None]
    unit: UnitState
    # The text of sentinel.conf, whether Cistern wrote it, and whether it is missing or still the package's default.
    text: str | None = field(default=None, repr=False)
    is_written_by_cistern: bool = False
    is_new: bool = False
    # The installed version and the running version.
    version: str = ""
    running_version: str | None = None
    # In check mode, the earlier tasks and phases have changed nothing.
    is_check_mode: bool = False

    # See conf.SentinelConfig. A running Sentinel's monitors also have the fields of SENTINEL MASTER.
    settings: dict[str, list[str]] = field(default_factory=dict, repr=False)
    options: dict[str, str] = field(default_factory=dict, repr=False)
    monitors: dict[str, dict[str, str]] = field(default_factory=dict, repr=False)

    # By monitor: the members that the Sentinel lists, those of them that it cannot reach, and those in the inventory.
    known: dict[str, Members] = field(default_factory=dict)
    unreachable: dict[str, Members] = field(default_factory=dict)
    expected: dict[str, Members] = field(default_factory=dict)
    # By monitor: the primary's flags, and the error of SENTINEL CKQUORUM or "".
    flags: dict[str, list[str]] = field(default_factory=dict)
    quorum_errors: dict[str, str] = field(default_factory=dict)
    # By monitor: the primary's endpoint, why the monitor must not be changed, and why its primary is unknown.
    primaries: dict[str, str] = field(default_factory=dict)
    blocked: dict[str, Finding] = field(default_factory=dict)
    unknown_primaries: dict[str, Finding] = field(default_factory=dict)
    # By monitor: the obsolete endpoints of replicas and peers that SENTINEL RESET can safely remove.
    stale_members: dict[str, list[str]] = field(default_factory=dict)
    # Notes on state that check mode could not inspect.
    uninspected: list[Finding] = field(default_factory=list)

    # The users `default` and cistern-admin.
    default: Login = field(default_factory=Login)
    admin: Login = field(default_factory=Login)
    peers: list[Peer] = field(default_factory=list)
    # Addresses at which the Sentinel accepts commands without a password, unless the inventory allows them.
    open_addresses: list[str] = field(default_factory=list)
    # Local services whose password file must be generated.
    users_without_password: list[str] = field(default_factory=list)
    # {"user NAME": normalized rules, or "" if absent} of the other managed users, and whether sentinel.conf has them.
    wanted_users: dict[str, str] = field(default_factory=dict)
    running_users: dict[str, str] = field(default_factory=dict)
    are_users_saved: bool = True
    # Enabled ACL users that Cistern neither manages nor removes.
    unmanaged_users: list[str] = field(default_factory=list)

    # The reasons for issuing each certificate, and whether the certificate has changed since the Sentinel started.
    certificate_renewal: Finding | None = None
    client_certificate_renewal: Finding | None = None
    has_unloaded_certificates: bool = False

    start: StartCheck = field(default_factory=StartCheck)
    logrotate_timer: UnitState = field(default_factory=UnitState)

    @property
    def is_running(self) -> bool:
        return self.running_version is not None

    @property
    def effective_version(self) -> str:
        """The running version, or else the installed one."""
        return self.running_version or self.version

    @property
    def has_acl(self) -> bool:
        """Whether this Sentinel has ACLs, and can change its global options without a restart."""
        return conf.supports_runtime_config_changes(self.effective_version)

    @property
    def is_login_shared(self) -> bool:
        """Whether another Sentinel has no ACLs, so that the Sentinels must log in to each other as `default`."""
        return not all(peer.has_acl for peer in self.peers)

    def get_known(self, monitor: str) -> Members:
        return self.known.get(monitor, Members())

    def get_unreachable(self, monitor: str) -> Members:
        return self.unreachable.get(monitor, Members())
