"""The request to restore a backup, and the options and result of the module redis_restore."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Annotated

from ...host.findings import Finding
from ...host.records import NO_LOG, OPAQUE, FilePath, Secret
from ..backups import Backup, FetchRequest, Source
from ..modules import Modules
from ..topology import Deployment


@dataclass(frozen=True)
class RestoreOptions:
    """The options of the module redis_restore, which documents them."""

    deployment: Annotated[Deployment, OPAQUE]
    unit: str
    state: FilePath
    password: Secret
    modules: Annotated[Modules, OPAQUE]
    backup: str = ""
    cached: bool = False
    listings: dict[str, list[Backup]] | None = None
    source: Annotated[Source, OPAQUE, NO_LOG] | None = None
    # Not part of `source`: no_log would mask the deployment's name in all messages.
    source_deployment: str = ""
    include_patterns: list[str] = field(default_factory=list)
    exclude_patterns: list[str] = field(default_factory=list)
    sentinel_passwords: list[Secret] = field(default_factory=list)
    confirm: list[str] = field(default_factory=list)


@dataclass(frozen=True)
class RestoreSpec:
    deployment: Deployment
    backup: Backup
    # The backup's RDB file, if it comes from another member. Root moves this file, so a job must not choose it.
    path: str | None = None
    # Regular expressions of the keys to include and to exclude. If both are empty, all keys are restored.
    include_patterns: list[str] = field(default_factory=list)
    exclude_patterns: list[str] = field(default_factory=list)
    # Another deployment's repository, and that deployment's name.
    source: Source | None = None
    source_deployment: str = ""
    # The loadmodule lines of the instances.
    modules: str = ""
    confirm: list[str] = field(default_factory=list)
    # Known once the backup is fetched; see FetchResult.
    module_state: list[str] = field(default_factory=list)

    @property
    def me(self) -> str:
        """The endpoint of the local instance."""
        return self.deployment.me or ""

    @property
    def host(self) -> str:
        return self.deployment.hosts.get(self.me, self.me)

    @property
    def is_filtered(self) -> bool:
        return bool(self.include_patterns or self.exclude_patterns)

    def build_fetch_request(self, part: str | None = None) -> FetchRequest:
        return FetchRequest(
            backup=self.backup.original_id,
            source=self.source,
            series=self.source_deployment,
            moment=self.backup.moment,
            part=part,
            may_defer=True,
        )


@dataclass(frozen=True)
class Transfer:
    """A backup that the role must export on `host` and copy to `path` on the primary's host."""

    host: str
    id: str
    recovery_time: int
    path: str


@dataclass(frozen=True)
class RestoreResult:
    """The result of the module redis_restore, which documents it."""

    changed: bool = False
    steps: list[str] = field(default_factory=list)
    performed: bool = False
    reason: Finding | None = None
    snapshots: list[Backup] | None = None
    snapshot: Backup | None = None
    seconds: float | None = None
    transfer: Transfer | None = None
    rollback_backup: str = ""
