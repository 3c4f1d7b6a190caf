"""Gather a machine's release, memory and packages. Replaces Ansible's fact gathering."""

from __future__ import annotations

import fnmatch
import os
from collections.abc import Sequence
from dataclasses import dataclass, field

from . import apt_sources, files, fs, kernel, memory, packages
from .claims.observe import Usage, observe_usage
from .claims.spec import Claims
from .dependents import Dependent, list_dependents
from .files import Fingerprint
from .packages import Package

FIREWALL = "/etc/systemd/system/cistern-firewall.service"
# Every monitored machine has Cistern's node exporter, its certificate metrics, or both.
EXPORTERS = "/etc/systemd/system/prometheus-node-exporter.service.d/cistern.conf"
CERTIFICATE_METRICS = "/etc/systemd/system/cistern-certificates.timer"
# Blocks the unit of a Redis or Sentinel package until its installation has finished.
UNCONFIGURED = "/etc/systemd/system/*.service.d/cistern-unconfigured.conf"
# Files that indicate which of Cistern's services are installed.
PROGRAMS = (
    FIREWALL,
    EXPORTERS,
    CERTIFICATE_METRICS,
    UNCONFIGURED,
    "/etc/systemd/system/cistern-pgbouncer-*",
    *("/etc/systemd/system/cistern-cache-*", "/etc/cistern/cache-*", "/var/lib/cistern/cache-warm-data/*/*.jsonl"),
    *("/etc/cistern/cistern-warm.password", "/etc/cistern/cistern-report.password"),
    *(
        "/etc/systemd/system/cistern-redis-backup-*",
        "/etc/cistern/redis-backup-*",
        "/etc/systemd/system/cistern-citus-backup-*",
    ),
)


@dataclass(frozen=True)
class Facts:
    distribution: str = ""
    # The code name, such as bookworm.
    release: str = ""
    memory_mb: int = 0
    cores: int = 0
    container: bool = False
    # Those of the requested packages and files that exist.
    packages: dict[str, Package] = field(default_factory=dict)
    files: dict[str, Fingerprint] = field(default_factory=dict)
    # The existing paths that match PROGRAMS.
    programs: list[str] = field(default_factory=list)
    dependents: list[Dependent] = field(default_factory=list)
    # The version that apt would install for the first missing package.
    offered: str = ""
    # The reason why check mode cannot determine the versions of missing packages, or "".
    versions_unknown_reason: str = ""
    # The repositories that APT lists, if one of the requested files is a list of repositories.
    apt_entries: list[apt_sources.Entry] = field(default_factory=list)
    # None without claims.
    usage: Usage | None = None
    # {unit: limit} for the running services that may use less than memory_mb.
    unit_memory_mb: dict[str, int] = field(default_factory=dict)


def gather_host_facts(names: Sequence[str], paths: Sequence[str], claims: Claims | None = None) -> Facts:
    """Gather this host's OS release and hardware, and the state of the given packages (`names`), files and claims."""
    release = _read_os_release()
    installed = packages.query_installed_packages(names)
    # A name can be a pattern, as in dpkg-query.
    offered, reason = packages.query_first_candidate([name for name in names if not fnmatch.filter(installed, name)])
    return Facts(
        distribution=release.get("ID", "").capitalize(),
        release=release.get("VERSION_CODENAME", ""),
        memory_mb=read_memory_mb(),
        unit_memory_mb={unit: size >> 20 for unit, size in memory.read_unit_limits().items()},
        cores=len(os.sched_getaffinity(0)),
        container=kernel.is_container(),
        packages=installed,
        files={
            path: files.compute_fingerprint(found) for path, found in files.read_file_states(paths).items() if found
        },
        programs=[path for pattern in PROGRAMS for path in fs.glob(pattern)],
        dependents=list_dependents(),
        offered=offered,
        versions_unknown_reason=reason,
        apt_entries=apt_sources.list_entries() if any(path.endswith(".sources") for path in paths) else [],
        usage=observe_usage(claims) if claims else None,
    )


def _read_os_release() -> dict[str, str]:
    with fs.open("/etc/os-release", encoding="utf-8") as file:
        return {key: text.strip('"') for key, _sep, text in (line.strip().partition("=") for line in file)}


def read_memory_mb() -> int:
    return memory.read_total_bytes() >> 20
