"""A cache warming job, and its progress."""

from __future__ import annotations

import os
from dataclasses import dataclass, field
from typing import Literal

from ...host.findings import Finding
from ...host.records import Secret
from ..policy import Family

# "warm" means that the keys were present already, and "full" that the memory limit was reached.
State = Literal["waiting", "filling", "done", "warm", "full", "interrupted", "failed"]


@dataclass(frozen=True)
class Database:
    """The source of SQL queries. `host` and `port` may be libpq's comma-separated lists."""

    host: str
    port: str
    name: str
    user: str
    sslmode: str
    # The statement timeout in seconds.
    query_timeout: int
    password: Secret = ""
    # The CA certificates in PEM format. libpq reads them from Job.ca_file.
    ca: str = ""


@dataclass(frozen=True)
class Job:
    """Loads key families into one Redis instance."""

    deployment: str
    # The name of the instance on its machine.
    name: str
    host: str
    port: int
    families: dict[str, Family]
    # Contains the source files.
    data_dir: str
    # Keys per second. 0 is unlimited.
    rate: int
    maxmemory_ratio: float
    # Limits the whole run, in seconds.
    timeout: int
    # None is the administrator.
    user: str | None = None
    password: str = field(default="", repr=False)
    database: Database | None = field(default=None, repr=False)
    # In the configuration of a service, this is the name of a systemd credential.
    ca_file: str = ""

    def get_data_file(self, family: str) -> str:
        return os.path.join(self.data_dir, f"{family}.jsonl")


@dataclass(frozen=True)
class Outcome:
    state: State
    reason: Finding | None = None


@dataclass
class Report:
    """The progress of one family. The job updates it for every row, so it is mutable."""

    family: str
    state: State = "waiting"
    # Why the family ended early.
    reason: Finding | None = None
    read: int = 0
    written: int = 0
    # In a scheduled family: keys that had the source's value and got a new TTL, and keys deleted during the run.
    renewed: int = 0
    invalidated: int = 0
    # Rows whose key exists, belongs to another cluster node, or is in a migrating slot.
    kept: int = 0
    others: int = 0
    moved: int = 0
    # Rows without a value.
    empty: int = 0
    failed: int = 0
    # The number of rows that an earlier run has read.
    resumed_at: int = 0
    seconds: float = 0.0
    # Examples of the failed rows.
    errors: list[Finding] = field(default_factory=list)

    @property
    def processed(self) -> int:
        """The number of rows that Redis has accepted."""
        return self.written + self.renewed + self.kept + self.invalidated

    @property
    def is_incomplete(self) -> bool:
        """Whether the job fails. Reaching the memory limit is a failure only if it prevented all work."""
        return self.state in ("failed", "interrupted") or (self.state == "full" and not self.processed)


@dataclass(frozen=True)
class JobResult:
    reports: list[Report] = field(default_factory=list)
    # The number of keys that Redis evicted during the job.
    evicted: int = 0
    primary: bool = True
    # The slot ranges of a primary.
    slots: list[str] = field(default_factory=list)


@dataclass(frozen=True)
class Sample:
    """Stands in for a source file in check mode, which does not copy it: its size and its first keys."""

    rows: int
    keys: list[str]


@dataclass(frozen=True)
class Estimate:
    """The prediction of check mode for one family."""

    family: str
    rows: int = 0
    # Whether `rows` is exact.
    certain: bool = False
    # The number of keys that were looked up in Redis, and how many of them do not exist.
    probed: int = 0
    missing: int = 0
    error: Finding | None = None
