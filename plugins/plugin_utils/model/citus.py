"""The parts of the Citus model that tasks read with lookup('cistern.core.spec', 'citus.PART')."""

from __future__ import annotations

from collections.abc import Callable

from ...module_utils.citus import session
from ...module_utils.host.findings import format_all
from ..common.hostvars import HostVariables
from . import citus_catalog, citus_certificates, citus_observation, citus_package, citus_pgbouncer
from .citus_cluster import ClusterModel
from .citus_operations import RestoreModel, RotationModel
from .citus_server import ServerModel
from .citus_upgrade import UpgradeModel

SPECS: dict[str, Callable[[HostVariables], object]] = {
    "needs_run": lambda variables: ClusterModel(variables).is_citus_role_needed(),
    "cluster_needs_run": lambda variables: ClusterModel(variables).is_any_node_changing(),
    "node": lambda variables: ClusterModel(variables).describe_node(),
    "password": lambda variables: ClusterModel(variables).node.password,
    "reach_error": lambda variables: str(ClusterModel(variables).check_reachability() or ""),
    "primaries_error": lambda variables: str(ClusterModel(variables).check_primaries_are_reachable() or ""),
    "lockouts": lambda variables: format_all(ClusterModel(variables).find_lockouts()),
    "locks": lambda variables: ClusterModel(variables).list_lock_hosts(),
    "topology": lambda variables: ClusterModel(variables).build_topology_spec(),
    "final_topology": lambda variables: ClusterModel(variables).build_topology_spec(keeps_patroni_groups=False),
    "tables": lambda variables: ClusterModel(variables).node.tables,
    "verifier": lambda variables: ClusterModel(variables).select_health_check_host(),
    "restart_targets": lambda variables: ClusterModel(variables).list_restart_targets(),
    "patroni_error": lambda variables: str(citus_package.check_patroni_candidate(ClusterModel(variables)) or ""),
    "series_error": lambda variables: str(citus_package.check_offered_series(ClusterModel(variables)) or ""),
    "apt_query": lambda variables: citus_package.build_apt_query(ClusterModel(variables)),
    "packages": lambda variables: citus_package.plan_package_changes(ClusterModel(variables)),
    "replacement_query": lambda variables: citus_package.build_replacement_query(ClusterModel(variables)),
    "observation": citus_observation.build_request,
    "changes": lambda variables: ServerModel(variables).plan_provisioning(),
    "catalog": lambda variables: citus_catalog.plan_changes(ClusterModel(variables)),
    "password_hashes": lambda variables: citus_catalog.hash_passwords(ClusterModel(variables)),
    "certificates": lambda variables: citus_certificates.plan_certificates(ClusterModel(variables)),
    "server": lambda variables: ServerModel(variables).build_server_spec(),
    "access_repair": lambda variables: ServerModel(variables).build_access_repair(),
    "local_session": lambda _variables: {"PGOPTIONS": session.format_options(session.LOCAL_DDL_SETTINGS)},
    "pgbouncer": lambda variables: citus_pgbouncer.build_units_spec(ClusterModel(variables)),
    "backup_units": lambda variables: ServerModel(variables).backup.build_units_spec(),
    "backup_error": lambda variables: str(ServerModel(variables).backup.check_prerequisites() or ""),
    "restore_errors": lambda variables: format_all(RestoreModel(variables).check_prerequisites()),
    "restore": lambda variables: RestoreModel(variables).build_restore_spec(),
    "restore_units": lambda variables: RestoreModel(variables).build_units_spec(),
    "restore_status": lambda variables: RestoreModel(variables).describe_status(),
    "major_upgrade": lambda variables: UpgradeModel(variables).build_options(),
    "upgrade_problems": lambda variables: format_all(UpgradeModel(variables).list_problems()),
    "old_packages": lambda variables: UpgradeModel(variables).list_old_packages(),
    "rotation_error": lambda variables: str(RotationModel(variables).check_prerequisites() or ""),
    "rotation": lambda variables: RotationModel(variables).plan_rotation(),
}
