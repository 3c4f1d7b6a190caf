"""Read the names that identify an installed node from the files that Cistern has written for it. Read-only."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass

from ...host import fs
from ...host.claims.observe import list_postgres_clusters
from .spec import format_config_dir

# The application's last rule in pg_hba.conf. The file lacks it during a restore.
_APPLICATION_RULE = re.compile(r"^local   (\w+)   (\w+),\w+_b   scram-sha-256$", re.MULTILINE | re.ASCII)
# The user postgres can create these directories, and their names appear in remedies.
_CLUSTER_NAME = re.compile(r"[0-9]+/[a-z0-9_]+")
# {variable: its value in Patroni's configuration file}. These identify a member to etcd and to the other nodes.
_PATRONI_IDENTITY = {
    "citus_patroni_scope": r"^scope: (.*)",
    "inventory_hostname": r"^name: (.*)",
    "citus_group": r"^  group: (.*)",
    "citus_database": r"^  database: (.*)",
    "citus_address": r"^  connect_address: (.*):\d+",
    "citus_patroni_port": r"^restapi:\n.*\n  connect_address: .*:(\d+)",
    "citus_port": r"^postgresql:\n.*\n  connect_address: .*:(\d+)",
}


@dataclass(frozen=True)
class InstalledCluster:
    """A database cluster that Cistern has created and not removed."""

    version: str
    cluster: str
    port: int
    data_dir: str
    database: str
    user: str = ""
    has_patroni: bool = False


def parse_application(hba: str) -> dict[str, str]:
    """Return {variable: value} for citus_database and citus_user from Cistern's pg_hba.conf, or else {}."""
    rules = _APPLICATION_RULE.findall(hba)
    return dict(zip(("citus_database", "citus_user"), rules[-1])) if rules else {}


def parse_patroni_identity(config: str) -> dict[str, str]:
    """Return {variable: value} for the values in Patroni's configuration that a member cannot change."""
    found = {name: re.search(pattern, config, re.MULTILINE) for name, pattern in _PATRONI_IDENTITY.items()}
    return {name: match[1].strip('"[]') for name, match in found.items() if match}


def parse_etcd_hosts(config: str) -> list[str]:
    """Return the addresses of the etcd members in Patroni's configuration, without ports."""
    line = re.search(r"^  hosts: .*", config, re.MULTILINE)
    return re.findall(r'"([^"]+):\d+"', line[0]) if line else []


def list_installed_clusters() -> Iterator[InstalledCluster]:
    for found in list_postgres_clusters():
        version, _slash, cluster = found.name.partition("/")
        try:
            names = parse_application(fs.read_text_or_empty(f"{format_config_dir(version, cluster)}/pg_hba.conf"))
        except fs.UnsafePath:  # Cistern writes no links, so this is the operator's cluster.
            continue
        if names and found.start == "auto" and _CLUSTER_NAME.fullmatch(found.name):
            has_patroni = fs.exists(f"{format_config_dir(version, cluster)}/postgresql.base.conf")
            yield InstalledCluster(
                version, cluster, found.port, found.directory, names["citus_database"], names["citus_user"], has_patroni
            )


def read_pgbouncer_port(cluster: str) -> int | None:
    """Return the port in the unit file of a node's PgBouncer, or None if the node has no PgBouncer."""
    unit = fs.read_text_or_empty(f"/etc/systemd/system/cistern-pgbouncer-{cluster}.service")
    match = re.search(r"^Description=.* port ([0-9]+)$", unit, re.MULTILINE)
    return int(match[1]) if match else None
