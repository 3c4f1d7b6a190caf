"""The request to the action observe for a Citus node or etcd member."""

from __future__ import annotations

import dataclasses
from dataclasses import dataclass, field

from ...module_utils.backup.probe_spec import ProbeSpec
from ...module_utils.citus.catalog import CatalogSpec
from ...module_utils.citus.coverage import CoverageSpec
from ...module_utils.citus.inspection.spec import SOURCES_FILE
from ...module_utils.citus.nodes.spec import NodesSpec
from ...module_utils.citus.restore import journal
from ...module_utils.citus.server.spec import ServerSpec
from ...module_utils.citus.spec import Connection
from ...module_utils.citus.tables.spec import TablesSpec
from ...module_utils.etcd.spec import EtcdSpec
from ...module_utils.host.backup_repository import DirectorySpec
from ...module_utils.host.claims.spec import Claims
from ...module_utils.units.spec import UnitsSpec
from ..citus.observation import Requirements, choose_health_check_host
from ..citus.result import CitusCheck
from ..common.hostvars import HostVariables
from ..common.results import Register
from . import citus_catalog, citus_package, citus_pgbouncer
from .citus_server import ServerModel
from .etcd import EtcdModel


@dataclass(frozen=True)
class FactsRequest:
    packages: list[str]
    files: list[str]
    claims: Claims | None


@dataclass(frozen=True)
class Request:
    """The components of a host. They include passwords. The module citus_observe documents them."""

    node: ServerSpec | None = None
    citus_facts: FactsRequest | None = None
    cluster: NodesSpec | None = None
    citus_health: Connection | None = None
    tables: TablesSpec | None = None
    catalog: CatalogSpec | None = None
    pgbouncer: UnitsSpec | None = None
    node_backup: UnitsSpec | None = None
    node_backup_probe: ProbeSpec | None = None
    node_backup_directory: DirectorySpec | None = None
    coverage: CoverageSpec | None = None
    etcd: EtcdSpec | None = None
    needs_changes: dict[str, Requirements | None] = field(default_factory=dict)


def build_request(variables: HostVariables) -> Request:
    """The request is empty if the host is neither a node nor an etcd member, or if citus_check did not run."""
    check = variables.inventory.results.get(Register.CITUS_CHECK, CitusCheck)
    if not check:
        return Request()
    is_node = any(node.host == variables.name for node in check.nodes)
    request = _build_node_request(ServerModel(variables)) if is_node else Request()
    if all(member.name != variables.name for member in check.etcd_members):
        return request
    member = EtcdModel(variables).describe_member()
    return dataclasses.replace(request, etcd=member, needs_changes={**request.needs_changes, "etcd": None})


def _build_node_request(model: ServerModel) -> Request:
    node, server, packages = model.node, model.build_server_spec(), citus_package.list_packages(model, model.node)
    if server.patroni:
        # The primaries are not known yet. citus_check ignores the refusals that do not apply to a standby.
        server = dataclasses.replace(server, patroni=dataclasses.replace(server.patroni, is_primary=True))
    coordinates, has_pgbouncer = model.may_coordinate and model.is_present, citus_pgbouncer.is_wanted(model)
    # One host checks the health of all nodes, even those that --limit excludes. A coordinator does so with `cluster`.
    checks_health = not coordinates and model.host == choose_health_check_host(model.nodes, model["ansible_play_batch"])
    start_file, restore_marker = model.start_file.path, f"{node.backup_state_dir}/{journal.CLOSED}"
    # An unset citus_tables may have been deleted. An empty one leaves the tables to the application.
    inspects_tables = bool(node.tables) or "citus_tables" not in node.declared.values
    requirements = Requirements(
        is_present=model.is_present,
        start_file=start_file,
        packages=packages,
        owner=node.user,
        observers=model.observers,
        unwanted_backup_unit="" if model.is_backed_up else node.backup_unit,
        unwanted_pgbouncer_unit="" if has_pgbouncer else node.pgbouncer_unit,
    )
    return Request(
        node=server,
        citus_facts=FactsRequest(
            packages=[*packages.required, *citus_package.list_citus_package_globs(node)],
            files=[SOURCES_FILE, citus_package.CREATECLUSTER_FILE, start_file, restore_marker],
            claims=model.check.claims.get(model.host),
        ),
        cluster=model.build_nodes_spec() if coordinates else None,
        citus_health=Connection(node.database, node.port) if checks_health else None,
        tables=TablesSpec(database=node.database, port=node.port, tables=node.tables)
        if coordinates and inspects_tables
        else None,
        catalog=citus_catalog.build_catalog_spec(model),
        pgbouncer=citus_pgbouncer.build_units_spec(model) if has_pgbouncer else None,
        node_backup=model.backup.build_units_spec() if model.is_backed_up else None,
        node_backup_probe=model.backup.describe_probe(),
        node_backup_directory=model.backup.describe_directory(),
        coverage=model.backup.describe_coverage(),
        needs_changes={"node": requirements},
    )
