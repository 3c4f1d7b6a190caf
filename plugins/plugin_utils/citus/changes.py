"""Compare a node's variables with the values that it was installed with, where a run cannot apply them. Pure."""

from __future__ import annotations

import dataclasses
from collections.abc import Iterator, Sequence

from ...module_utils.citus.access import POOLER
from ...module_utils.citus.inspection.spec import NodeDrift
from ...module_utils.host.facts import Facts
from ...module_utils.host.findings import Finding
from ..common import repositories
from ..common.hostvars import DEFAULTS
from ..common.repositories import Repository
from ..common.validation import parse_integer_or_default
from . import major_upgrade, observation
from .spec import Node


def find_renamed_cluster(node: Node, nodes: Sequence[Node], report: NodeDrift) -> Iterator[Finding]:
    """Yield an error if a run would create an empty database cluster because the node's own has another name."""
    declared = {(each.postgresql_version, each.cluster) for each in nodes if each.machine == node.machine}
    for old in report.other_clusters:
        is_same_node = old.database == node.database or old.port == node.port or old.data_dir == node.data_dir
        if (old.version, old.cluster) in declared or not is_same_node:
            continue
        if old == major_upgrade.find_old_cluster(node, report):
            yield Finding(
                "CITUS_UPGRADE_REQUIRED",
                f"postgresql_version is {node.postgresql_version}, but {node.host} has {old.version}",
                f"Run {major_upgrade.format_command(node.database)} to upgrade all nodes; see "
                f"docs/citus/major-upgrade.md. Or set postgresql_version: {old.version!r}",
            )
            continue
        values = {
            "postgresql_version": (node.postgresql_version, old.version),
            "citus_instance": (node.cluster, old.cluster),
        }
        for name, (wanted, current) in values.items():
            if wanted != current:
                yield Finding(
                    "CITUS_NAME_CHANGED",
                    f"{name} is {wanted}, but {node.host} was created with {current}. The run would create an empty "
                    f"database cluster next to {old.version}/{old.cluster}",
                    f"Set {name}: {current!r}. To change it, load a dump into a new cluster; see "
                    "docs/citus/load-dump.md",
                )


def find_changed_pgbouncer_port(node: Node, report: NodeDrift) -> Iterator[Finding]:
    """Yield an error if PgBouncer would restart on another port. This applies only to a cluster with proxies."""
    current = report.pgbouncer_port
    if node.pgbouncer and current and current != node.pgbouncer.port:
        wanted = node.pgbouncer.port
        yield Finding(
            "CITUS_PGBOUNCER_PORT_CHANGED",
            f"is {wanted}, but PgBouncer uses {current}. The proxies' clients could not connect between PgBouncer's "
            "restart and the update of the proxies",
            "Set citus_pgbouncer: false for one run, and then enable it with the new port; see "
            f"docs/citus/pgbouncer.md. Or restore citus_pgbouncer_port: {current}",
            "citus_pgbouncer_port",
        )


def list_repositories(node: Node, facts: Facts) -> dict[str, Repository]:
    """Return the APT repositories by name."""
    pgdg = dataclasses.replace(
        repositories.PGDG_KEY,
        uri="https://apt.postgresql.org/pub/repos/apt",
        suite=f"{facts.release}-pgdg",
        components=["main"],
    )
    community = dataclasses.replace(
        repositories.CITUS_KEY,
        uri=f"https://repos.citusdata.com/community/{facts.distribution.lower()}/",
        suite=facts.release,
        components=["main"],
    )
    vendors = {
        "postgresql": pgdg if node.postgresql_package_source == "pgdg" else None,
        "citus": None if node.apt_repositories["citus_apt_repository"].get("uri") else community,
    }
    if node.postgresql_package_source == "distribution":
        del vendors["postgresql"]
    return {
        name: repositories.describe(f"{name}_apt_repository", node.apt_repositories[f"{name}_apt_repository"], vendor)
        for name, vendor in vendors.items()
    }


def find_unapplied_values(node: Node, report: NodeDrift, facts: Facts) -> Iterator[Finding]:
    """Yield a warning for each value that only a new node would use."""
    default = parse_integer_or_default(DEFAULTS["citus_postgres_uid"], 0)
    uid = parse_integer_or_default(node.declared.values.get("citus_postgres_uid"), default)
    if report.postgres_uid is not None and uid not in (default, report.postgres_uid):
        yield Finding(
            "CITUS_UID_NOT_APPLIED",
            f"is {uid}, but the existing user postgres keeps the UID {report.postgres_uid}",
            f"Set citus_postgres_uid: {report.postgres_uid}, or change the UID as described in "
            "docs/recovery/citus-backup.md",
            "citus_postgres_uid",
        ).as_warning()
    sources = [each.uri for each in list_repositories(node, facts).values()]
    if report.version and report.package_sources and sources != report.package_sources:
        yield Finding(
            "CITUS_PACKAGE_SOURCE_CHANGED",
            "postgresql_package_source, postgresql_apt_repository and citus_apt_repository select "
            f"{', '.join(sources)}, but APT still uses {', '.join(report.package_sources)}",
            f"Run cistern.core.citus_upgrade -e cistern_target={node.database}, which also installs newer releases",
        ).as_warning()


def find_disabled_features(node: Node, facts: Facts) -> Iterator[Finding]:
    """Yield a warning about what remains of each feature that this run removes from the node."""
    if not node.pgbouncer and observation.has_unit_installed(facts, node.pgbouncer_unit):
        yield Finding(
            "CITUS_PGBOUNCER_DISABLED",
            f"this run removes PgBouncer. It keeps the package, and the role {POOLER}, which can read password hashes",
            "Run cistern.core.app_env for applications that connect to its port without a proxy. To remove the "
            "package, run apt-get remove pgbouncer. To remove the role, run this as postgres in the database "
            f'{node.database} on the primary coordinator: DROP OWNED BY "{POOLER}"; DROP ROLE "{POOLER}"',
            "citus_pgbouncer",
        ).as_warning()
    if not node.backup and observation.has_backup_services_installed(facts, node.backup_unit):
        yield Finding(
            "BACKUP_DISABLED",
            "this run stops the backups and WAL archiving. It keeps the repository, whose backups no longer expire, "
            f"the package pgbackrest and {node.backup_state_dir}",
            "Delete them when you no longer need to restore",
            "citus_backup",
        ).as_warning()
