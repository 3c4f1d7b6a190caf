"""The additional users and the extensions of a Citus node's database."""

from __future__ import annotations

from dataclasses import dataclass, replace

from ...module_utils.citus import access, catalog
from ...module_utils.citus.catalog import CatalogChanges, CatalogSpec
from ...module_utils.citus.inspection.spec import CatalogDrift
from ...module_utils.citus.scram import compute_scram_hash
from ..common.results import Register
from .citus_cluster import ClusterModel


@dataclass(frozen=True)
class CatalogTasks:
    """The pending changes to users, privileges and extensions, with the task arguments for them."""

    changes: CatalogChanges
    steps: list[str]
    # {user: the role that has its privileges}
    groups: dict[str, str]
    needs_grants: bool
    grant_statements: list[str]
    revoke_statements: list[str]
    # {missing extension: the statement that creates it}
    extension_statements: dict[str, str]


def build_catalog_spec(model: ClusterModel) -> CatalogSpec | None:
    """Return the users and extensions to inspect, with passwords, or None for a node that is being removed."""
    node = model.node
    if not model.is_present:
        return None
    return CatalogSpec(
        database=node.database,
        port=node.port,
        owner=node.user,
        users=[catalog.User(user.name, user.access, user.state, user.password) for user in node.users],
        extensions=[catalog.Extension(each.name, each.package) for each in node.extensions],
        logins=model.check.application_logins if node.is_coordinator else [],
        other_roles=[*node.application_roles, *(name for rule in node.hba for name in rule.user.split(","))],
    )


def plan_changes(model: ClusterModel) -> CatalogTasks:
    """Return the changes that the last inspection of this node has found. A standby has none."""
    is_writable = model.is_present and model.is_primary
    report = model.results.get(Register.CITUS_OBSERVED, CatalogDrift, part="catalog") if is_writable else None
    changes = report.changes if report else CatalogChanges()
    if report and report.libraries is not None and not model.node.may_restart:
        # An extension cannot be created until the postponed restart has loaded its library.
        unloaded = {*model.node.preloaded_libraries} - {*report.libraries}
        changes = replace(changes, extensions=[name for name in changes.extensions if name not in unloaded])
    spec = build_catalog_spec(model)
    grant_statements = catalog.build_grant_statements(spec) if spec else []
    return CatalogTasks(
        changes=changes,
        steps=catalog.describe_changes(changes),
        groups={user.name: access.ACCESS_ROLES[user.access] for user in model.node.users},
        # Regardless of the inspection, because a run can create tables and views on a worker.
        needs_grants=is_writable,
        grant_statements=grant_statements,
        revoke_statements=catalog.build_revoke_statements(spec) if spec else [],
        extension_statements={name: catalog.build_extension_statement(name) for name in changes.extensions},
    )


def hash_passwords(model: ClusterModel) -> dict[str, str]:
    """Return {user: SCRAM hash of the password}.

    Tasks send hashes because a plaintext password would appear in pg_stat_activity and pg_stat_statements.
    """
    return {user.name: compute_scram_hash(user.password) for user in model.node.present_users}
