"""Types for the desired state (Want), the observed state (Have) and the steps of a Sentinel."""

from __future__ import annotations

import typing

from ...host.certificate import Certificate
from ...host.contract import FoundFile, UnitState, WantedFile
from ..topology import Node, User


class MonitoredDeployment(typing.TypedDict):
    """A deployment that the Sentinel must monitor."""

    # The monitor name, which is the key of all observations.
    name: str
    deployment: str
    mode: str
    quorum: int
    # the passwords with which Sentinel and Cistern log in to the instances
    auth_pass: str
    password: str
    settings: dict[str, typing.Any]
    initial: str
    nodes: list[Node]
    sentinels: list[Node]


class Login(typing.TypedDict):
    """An ACL user of the Sentinel."""

    # SHA-256 hashes, or conf.NO_PASSWORD
    passwords: list[str]
    # logins.FULL, logins.DISCOVERY or logins.OTHER
    access: str


class Peer(typing.TypedDict):
    """Another Sentinel that responds."""

    # the inventory host, or else the endpoint
    name: str
    has_acl: bool
    # whether it accepts cistern-admin with the inventory's password, and whether it logs in to its peers with them
    accepts: bool
    uses: bool


class Want(typing.TypedDict):
    unit: str
    # everything but the logins and the monitors
    conf: WantedFile
    files: list[WantedFile]
    # the password of `default`, or "" for anonymous discovery; and that of cistern-admin
    password: str
    admin_password: str
    # {option: path or ''}
    hooks: dict[str, str]
    me: str
    deployments: list[MonitoredDeployment]
    users: list[User]
    # empty without TLS
    certificate: Certificate | None
    phase: str
    check: bool
    forget: bool
    hosts_in_play: list[str]
    failed_hosts: list[str]
    # {name, endpoint}: a monitor of that name is removed if that endpoint is its primary.
    retired: list[dict[str, str]]


class Have(typing.TypedDict):
    files: dict[str, FoundFile | None]
    unit: UnitState
    # the text of sentinel.conf, whether Cistern wrote it, and whether it is missing or still the package's default
    text: str | None
    ours: bool
    first: bool
    # the installed version and the running version
    version: str
    running_version: str | None
    settings: dict[str, list[str]]
    own: dict[str, str]
    # settings of each monitor
    monitors: dict[str, dict[str, str]]
    # the users `default` and cistern-admin
    default: Login
    admin: Login
    peers: list[Peer]
    # per monitor: {kind: known endpoints}, the primary's flags, the quorum error, {kind: unreachable endpoints}
    knows: dict[str, dict[str, list[str]]]
    flags: dict[str, list[str]]
    quorum: dict[str, str]
    lost: dict[str, dict[str, list[str]]]
    # addresses at which the Sentinel accepts commands without a password, unless the inventory allows them
    open: list[str]
    # per monitor: {kind: endpoints in the inventory}
    expected: dict[str, dict[str, set[str]]]
    # per monitor: the primary's endpoint, why the monitor must not be changed, and why its primary is unknown
    primaries: dict[str, str]
    blocked: dict[str, str]
    unknown: dict[str, str]
    # Replica endpoints of each monitor that neither the inventory nor the primary lists.
    stale: dict[str, list[str]]
    # Notes on state that check mode could not inspect.
    uninspected: list[str]
    no_password: list[str]
    users: dict[str, str]
    users_running: dict[str, str]
    users_on_disk: bool
    # enabled ACL users that Cistern neither manages nor removes
    unmanaged_users: list[str]
    # why each certificate must be issued, or ""; and whether the certificate has changed since the Sentinel started
    certificate: str
    client_certificate: str
    unread: bool


class _Reason(typing.TypedDict):
    name: str


class Reason(_Reason, total=False):
    """The reason why a Sentinel must be restarted, such as a changed setting."""

    have: str | None
    want: str


class Monitor(typing.TypedDict):
    name: str
    address: str
    port: str
    quorum: int
    set: dict[str, str]


class _Do(typing.TypedDict):
    do: str
    phase: str


class Step(_Do, total=False):
    path: str
    unit: str
    name: str
    address: str
    port: str
    quorum: int
    set: dict[str, str]
    have: dict[str, str | None]
    want: dict[str, str]
    why: list[Reason]
    endpoints: list[str]
    monitors: list[Monitor]
    modified: float
