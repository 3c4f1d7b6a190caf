"""Observe the current use of the ports, directories, units, addresses and names that a run requires."""

from __future__ import annotations

import os
import re
from dataclasses import dataclass, field

from .. import fs, network
from . import processes, units
from .spec import Claims

SERVERS = ("redis", "valkey", "keydb", "postgres")
POSTGRES_CONFIGS = "/etc/postgresql/*/*/postgresql.conf"
POSTGRES_SETTING = re.compile(r"^\s*(port|data_directory)\s*[= ]\s*'?([^'#\n]*?)'?\s*(?:#.*)?$", re.MULTILINE)


@dataclass(frozen=True)
class PostgresCluster:
    # version/cluster
    name: str
    port: int
    directory: str
    # auto, manual or disabled
    start: str

    @property
    def unit(self) -> str:
        return f"postgresql@{self.name.replace('/', '-', 1)}.service"


@dataclass(frozen=True)
class Usage:
    """The current use of the resources in a host's Claims."""

    listeners: list[processes.Listener] = field(default_factory=list)
    # The servers that work in a claimed directory.
    servers: list[processes.Process] = field(default_factory=list)
    enabled_servers: list[units.EnabledServer] = field(default_factory=list)
    overrides: dict[str, units.Overrides] = field(default_factory=dict)
    unbindable_addresses: list[str] = field(default_factory=list)
    local_addresses: list[str] = field(default_factory=list)
    missing_prerequisites: list[str] = field(default_factory=list)
    clusters: list[PostgresCluster] = field(default_factory=list)
    names: dict[str, network.Resolution] = field(default_factory=dict)


def observe_usage(claims: Claims) -> Usage:
    directories = [each.path for each in claims.directories]
    addresses = [each for bind in claims.binds for each in bind.addresses]
    return Usage(
        listeners=processes.list_listening_sockets(each.port for each in claims.ports),
        servers=processes.find_by_working_directory(directories, SERVERS),
        enabled_servers=units.list_unmanaged_redis_units_enabled_at_boot(claims.managed_units, directories),
        overrides={each.unit: units.find_custom_unit_overrides(each.unit) for each in claims.units},
        local_addresses=network.list_local_addresses(),
        missing_prerequisites=[each.path for each in claims.prerequisites if not fs.exists(each.path)],
        clusters=list_postgres_clusters() if claims.clusters else [],
        # After the probes that fork, because a resolver thread may be left running.
        names=(names := network.resolve_host_names(claims.names, reverse=claims.needs_reverse_names)),
        unbindable_addresses=network.find_unbindable_addresses(addresses)
        + [name for name in addresses if name in names and _has_no_local_address(names[name])],
    )


def _has_no_local_address(answer: network.Resolution) -> bool:
    """Whether none of a host name's IP addresses belongs to this machine. False if the lookup timed out."""
    return answer.error != network.TIMED_OUT and answer.addresses == network.find_unbindable_addresses(answer.addresses)


def list_postgres_clusters(pattern: str = POSTGRES_CONFIGS) -> list[PostgresCluster]:
    """List the PostgreSQL clusters in Debian's /etc/postgresql layout."""
    return [_read_cluster(path) for path in fs.glob(pattern)]


def _read_cluster(path: str) -> PostgresCluster:
    directory = os.path.dirname(path)
    settings = {"port": "5432", "data_directory": ""}
    # Patroni renames the original file to postgresql.base.conf.
    for source in [f"{directory}/postgresql.base.conf", path, *fs.glob(f"{directory}/conf.d/*.conf")]:
        settings.update(POSTGRES_SETTING.findall(fs.read_text_or_empty(source)))
    if data := settings["data_directory"]:
        # ALTER SYSTEM takes precedence.
        settings.update(POSTGRES_SETTING.findall(fs.read_text_or_empty(f"{data}/postgresql.auto.conf")))
    start = re.findall(r"^\s*(\w+)", fs.read_text_or_empty(f"{directory}/start.conf"), re.MULTILINE)
    return PostgresCluster(
        name="/".join(directory.split("/")[-2:]),
        port=int(settings["port"]) if settings["port"].isdigit() else 5432,
        directory=settings["data_directory"],
        start=start[0] if start else "auto",
    )
