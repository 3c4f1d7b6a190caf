"""The Citus part of the action observe: the module's options, and whether a node or etcd member needs changes."""

from __future__ import annotations

import fnmatch
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass

from ansible.plugins.action import ActionBase

from ...module_utils.citus.inspection.spec import CitusObservation, NodeDrift
from ...module_utils.citus.server.state import DatabaseState
from ...module_utils.host import records
from ...module_utils.host.facts import Facts
from ...module_utils.host.findings import Finding
from ...module_utils.host.packages import Package
from ..ansible_compat import TaskData, Variables
from ..common.rendering import render_file_templates
from .module_args import build_citus_server_args
from .spec import Member


@dataclass(frozen=True)
class Observation(CitusObservation):
    """The result of the action observe on a Citus node or etcd member."""

    # Set if the host was inspected for Redis too. `facts` then has the packages, files and claims of Redis.
    citus_facts: Facts | None = None

    @property
    def node_facts(self) -> Facts:
        """The facts with the packages, files and claims of the Citus node."""
        return self.citus_facts or self.facts

    @property
    def health_problems(self) -> list[Finding]:
        return [problem for part in (self.cluster, self.citus_health) if part for problem in part.health or []]


@dataclass(frozen=True)
class Packages:
    """The APT packages of a node. A name can be a glob."""

    required: list[str]
    # The PostgreSQL and Citus packages, and whether `apt-mark hold` must protect them from upgrades.
    held: list[str]
    hold: bool

    def find_missing(self, installed: Mapping[str, Package]) -> list[str]:
        return [name for name in self.required if not fnmatch.filter(installed, name)]

    def find_apt_hold_mismatches(self, installed: Mapping[str, Package]) -> list[str]:
        names = {name for pattern in self.held for name in fnmatch.filter(installed, pattern)}
        return [name for name, package in installed.items() if name in names and package.hold != self.hold]

    def has_drift(self, installed: Mapping[str, Package]) -> bool:
        return bool(self.find_missing(installed) or self.find_apt_hold_mismatches(installed))


@dataclass(frozen=True)
class Requirements:
    """The parts of a node's desired state that the role's tasks apply, and that the module therefore only reports."""

    is_present: bool
    # The path of the PostgreSQL cluster's start.conf.
    start_file: str
    packages: Packages
    # The PostgreSQL roles that own the database, and that the exporter and PgBouncer use.
    owner: str
    observers: list[str]
    # The name prefix of the backup units and the PgBouncer unit, if they must not be installed.
    unwanted_backup_unit: str = ""
    unwanted_pgbouncer_unit: str = ""


def build_options(action: ActionBase, task_vars: Variables, args: Variables) -> TaskData:
    """Return the rendered options of the module citus_observe, or {} if `args` has no Citus or etcd component.

    `args["citus_facts"]` has the node's `packages`, `files` and `claims`, apart from those of Redis.
    """
    options = {
        name: args[name] for name in ("cluster", "tables", "catalog", "citus_health", "coverage") if name in args
    }
    if "node" in args:
        options |= {"node": build_citus_server_args(action, task_vars, args["node"]), **args.get("citus_facts", {})}
    if "etcd" in args:
        options["etcd"] = {
            **args["etcd"],
            "files": render_file_templates(action, task_vars, args["etcd"]["files"], "etcd"),
        }
    return options


def decide_changes(result: Variables, due: Variables) -> dict[str, bool]:
    """Return whether the components `node` and `etcd` need changes, for those that are in `due`."""
    if not due.keys() & {"node", "etcd"}:
        return {}
    observed, decided = records.load(Observation, result, ignore_unknown=True), {}
    if "node" in due:
        decided["node"] = needs_changes(observed, records.load(Requirements, due["node"]))
    if "etcd" in due:
        decided["etcd"] = not observed.etcd or observed.etcd.differs
    return decided


def needs_changes(observed: Observation, required: Requirements) -> bool:
    """Whether the node differs from its desired state or has a health problem.

    On the coordinator, differences in cluster membership and distributed tables also count.
    """
    facts = observed.node_facts
    if required.is_present:
        differs = not observed.node or _has_node_drift(observed.node, facts, required)
    else:
        differs = required.start_file in facts.files
    parts = (observed.cluster, observed.tables, observed.catalog, observed.node_backup, observed.pgbouncer)
    return (
        differs
        or any(part.differs for part in parts if part)
        or bool(observed.coverage and observed.coverage.differs)
        or has_unit_installed(facts, required.unwanted_pgbouncer_unit)
        or bool(observed.health_problems)
        or has_backup_services_installed(facts, required.unwanted_backup_unit)
    )


def _has_node_drift(node: NodeDrift, facts: Facts, required: Requirements) -> bool:
    # Ansible cannot change the database and roles of a standby.
    is_writable = not node.member or node.member.role == "primary"
    return (
        node.differs
        or bool(node.tls.renewal)
        or required.packages.has_drift(facts.packages)
        or (is_writable and has_database_drift(node.database, required.owner, required.observers))
    )


def has_database_drift(database: DatabaseState, owner: str, observers: Iterable[str]) -> bool:
    """Whether the database, its owner, its extension or a role's privileges or settings need a change."""
    has_role = bool(database.role and database.role.is_converged)
    is_configured = database.exists and database.owner == owner and has_role and database.has_citus
    return not is_configured or bool(database.corrections) or any(name not in database.observers for name in observers)


def has_unit_installed(facts: Facts, unit: str) -> bool:
    return f"/etc/systemd/system/{unit}" in facts.programs


def has_backup_services_installed(facts: Facts, prefix: str) -> bool:
    """Whether the host has backup units whose names start with `prefix`, which may be "" for none."""
    return bool(prefix) and any(f"{prefix}@" in path for path in facts.programs)


def choose_health_check_host(nodes: Iterable[Member], hosts: Collection[str]) -> str:
    """Return the host that checks the cluster's health: the coordinator, or else the first worker among `hosts`."""
    return next((node.host for node in nodes if node.is_present and node.host in hosts), "")


def has_problem_that_role_cannot_repair(observed: Sequence[Observation]) -> bool:
    """Whether any inspected node has a health problem that applying the Citus role would not repair."""
    repairable = {"CITUS_NODE_INACTIVE", "CITUS_METADATA_NOT_SYNCED"}
    nodes = [result.node for result in observed if result.node]
    if any(node.differs or node.tls.renewal or not node.database.has_citus for node in nodes):
        repairable |= {"CITUS_NODE_UNREACHABLE", "CITUS_NODE_READ_ONLY"}
    return any(problem.code not in repairable for result in observed for problem in result.health_problems)
