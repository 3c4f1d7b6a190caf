"""The parts of the Citus model that tasks read with lookup('cistern.core.spec', 'citus.PART')."""

from .citus_backup import BackupModel
from .citus_catalog import CatalogModel
from .citus_cluster import ClusterModel
from .citus_operations import RestoreModel, RotationModel
from .citus_package import PackageModel
from .citus_server import ServerModel
from .etcd import EtcdModel

SPECS = {
    "needs_run": lambda variables: ClusterModel(variables).is_citus_role_needed(),
    "cluster_needs_run": lambda variables: ClusterModel(variables).is_any_node_changing(),
    "node": lambda variables: ClusterModel(variables).describe_node(),
    "locks": lambda variables: ClusterModel(variables).list_cluster_lock_hosts(),
    "topology": lambda variables: ClusterModel(variables).build_topology_args(),
    "final_topology": lambda variables: ClusterModel(variables).build_topology_args(keeps_patroni_groups=False),
    "verifier": lambda variables: ClusterModel(variables).select_health_check_host(),
    "restart_targets": lambda variables: ClusterModel(variables).list_restart_targets(),
    "patroni_error": lambda variables: PackageModel(variables).check_patroni_candidate(),
    "apt_query": lambda variables: PackageModel(variables).build_apt_candidates_args(),
    "packages": lambda variables: PackageModel(variables).plan_package_changes(),
    "observation": lambda variables: EtcdModel(variables).extend_inspection_options(
        ServerModel(variables).build_host_inspection_options()
    ),
    "changes": lambda variables: ServerModel(variables).plan_provisioning_steps(),
    "catalog": lambda variables: CatalogModel(variables).plan_changes(),
    "password_hashes": lambda variables: CatalogModel(variables).hash_passwords(),
    "certificates": lambda variables: ServerModel(variables).plan_certificates(),
    "server": lambda variables: ServerModel(variables).build_citus_server_args(),
    "pgbouncer": lambda variables: ServerModel(variables).build_pgbouncer_args(),
    "backup_units": lambda variables: BackupModel(variables).build_systemd_units_args(),
    "backup_error": lambda variables: BackupModel(variables).check_backup_prerequisites(),
    "restore_errors": lambda variables: RestoreModel(variables).check_restore_prerequisites(),
    "restore": lambda variables: RestoreModel(variables).build_citus_restore_args(),
    "restore_status": lambda variables: RestoreModel(variables).describe_restore_status(),
    "rotation_error": lambda variables: RotationModel(variables).check_password_rotation_prerequisites(),
    "rotation": lambda variables: RotationModel(variables).plan_password_rotation(),
}
