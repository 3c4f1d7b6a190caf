"""The desired state of a Sentinel."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Annotated, Literal

from ...host.certificate import Certificate
from ...host.files import File
from ...host.records import OPAQUE, Secret
from ..acl import User
from ..topology import Node

Phase = Literal["change", "rotate", "move", "restart", "reset", "finish", "forget", "verify"]
# The phases that have steps, in order. `move` enables or disables TLS on one Sentinel at a time, so that clients can
# always reach one.
PHASES: tuple[Phase, ...] = ("change", "rotate", "move", "restart", "reset", "finish", "forget")


@dataclass(frozen=True)
class MonitoredDeployment:
    """A deployment that the Sentinel must monitor."""

    # The monitor name, which is the key of all observations.
    name: str
    deployment: str
    mode: str
    quorum: int
    # The passwords with which Sentinel and Cistern log in to the instances.
    auth_pass: Secret
    password: Secret
    # The endpoint of the initial primary.
    initial: str
    nodes: list[Annotated[Node, OPAQUE]]
    sentinels: list[Annotated[Node, OPAQUE]]
    settings: dict[str, str] = field(default_factory=dict)
    has_external_primary: bool = False

    @property
    def members(self) -> list[Node]:
        return self.nodes + self.sentinels


@dataclass(frozen=True)
class RetiredMonitor:
    """The monitor of this name is removed if this endpoint is its primary. An empty endpoint keeps it for now."""

    name: str
    endpoint: str


@dataclass(frozen=True)
class SentinelSpec:
    """The options of the module redis_sentinel, which documents them."""

    unit: str
    # Everything but the logins and the monitors.
    conf: File
    # The password of `default`, or "" for anonymous discovery; and that of cistern-admin.
    password: Secret
    admin_password: Secret
    deployments: list[MonitoredDeployment]
    files: list[File] = field(default_factory=list)
    # {option: path or ""}
    hooks: dict[str, str] = field(default_factory=dict)
    me: str = ""
    retired: list[Annotated[RetiredMonitor, OPAQUE]] = field(default_factory=list)
    # None without TLS.
    certificate: Annotated[Certificate, OPAQUE] | None = None
    users: list[User] = field(default_factory=list)
    # acl.ALL to remove all other users, and the proxies' user to revoke its old passwords.
    remove_users: list[str] = field(default_factory=list)
    phase: Phase = "change"
    failed_hosts: list[str] = field(default_factory=list)
    hosts_in_play: list[str] = field(default_factory=list)

    @property
    def conf_text(self) -> str:
        return self.conf.text or ""

    @property
    def passwords(self) -> list[str]:
        """The passwords to try on a Sentinel."""
        return [self.admin_password, self.password]

    @property
    def has_failed_member(self) -> bool:
        """Whether a task has failed in this run on the host of a monitored Redis instance or of a Sentinel."""
        return any(member.host in self.failed_hosts for each in self.deployments for member in each.members)
