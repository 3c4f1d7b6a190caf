"""The options of the module backup_probe, which documents them."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Literal

from ..host.records import FilePath, Secret


@dataclass(frozen=True, repr=False)
class SettingsFile:
    name: str
    path: FilePath
    content: Secret


@dataclass(frozen=True)
class ProbeSpec:
    variable: Literal["redis_backup", "citus_backup"]
    unit: str
    user: str
    files: list[SettingsFile]
    job_file: FilePath
    location: str
    series: str
    directory: str = ""
    state_file: str = ""
    deployment: str = ""


@dataclass(frozen=True)
class ProbeOptions:
    repository: ProbeSpec
    create: bool = False
    enforce: bool = False
    print_warnings: bool = False
