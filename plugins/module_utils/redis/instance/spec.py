"""The desired state of a Redis instance."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Annotated, Literal

from ...host import versions
from ...host.certificate import Certificate
from ...host.files import File
from ...host.findings import Finding
from ...host.records import OPAQUE, Secret
from ...units.spec import HostRequest
from ..acl import User
from ..source_spec import Source
from ..topology import Deployment

Phase = Literal["change", "join", "keep", "protect", "restart", "revert", "verify"]


@dataclass(frozen=True)
class InstanceSpec:
    """The options of the module redis_config that describe the instance. The module documents them."""

    host: str
    deployment_name: str
    unit: str
    conf: File
    addresses: list[str]
    port: int
    password: Secret
    # Whether the user `default` is enabled.
    default_user: bool
    packaged_modules: bool
    confirm: list[str] = field(default_factory=list)
    files: list[File] = field(default_factory=list)
    kernel: dict[str, int | str] = field(default_factory=dict)
    # {release series: the directives that require a restart}
    immutable: dict[str, list[str]] = field(default_factory=dict)
    # Directives that CONFIG SET can change in each of those series.
    mutable: list[str] = field(default_factory=list)
    # {alias: directive}
    aliases: dict[str, str] = field(default_factory=dict)
    # {directive: the first release series that supports it}
    since: dict[str, str] = field(default_factory=dict)
    # Lines of `conf` that included files may override.
    baseline: list[str] = field(default_factory=list)
    # The reasons why redis_conf_template was refused.
    template_errors: list[Annotated[Finding, OPAQUE]] = field(default_factory=list)
    users: list[User] = field(default_factory=list)
    # Names of the users to remove, or acl.ALL. The proxies' user, if also in `users`, loses only its old passwords.
    remove_users: list[str] = field(default_factory=list)
    # None for a standalone instance.
    deployment: Annotated[Deployment, OPAQUE] | None = None
    # The external primary. After following.resolve_role(), only the member that replicates it has one.
    source: Source | None = None
    # The port of the cluster bus, in cluster mode.
    bus_port: int = 0
    # None without TLS.
    certificate: Annotated[Certificate, OPAQUE] | None = None
    sentinel_passwords: list[Secret] = field(default_factory=list)
    phase: Phase = "change"
    force_restart: bool = False
    hosts_in_play: list[str] = field(default_factory=list)

    @property
    def conf_text(self) -> str:
        """The new redis.conf, without its users and its primary."""
        return self.conf.text or ""

    @property
    def is_confirmed(self) -> bool:
        """Whether the operator has accepted the loss of this host's data."""
        return self.host in map(str.strip, self.confirm)

    def list_immutable_directives(self, version: str | None) -> list[str]:
        """Return the directives that CONFIG SET cannot change in a version, or in the closest older known series."""
        known = [each for each in self.immutable if versions.parse_series(each) <= versions.parse_series(version or "")]
        return self.immutable[max(known, key=versions.parse_series)] if known else []

    def list_mutable_directives(self, version: str) -> list[str]:
        """Return directives that CONFIG SET is known to change in a version, or [] if its series is unknown."""
        return self.mutable if versions.parse_series(version) in map(versions.parse_series, self.immutable) else []


@dataclass(frozen=True)
class InspectionRequest(HostRequest):
    """What to inspect besides the servers."""

    # Whether to check the availability of the instance's whole deployment.
    probe: bool = False


@dataclass(frozen=True)
class ConfigOptions(InstanceSpec):
    """All options of the module redis_config."""

    inspect: InspectionRequest | None = None
