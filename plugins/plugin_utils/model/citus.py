"""The parts of the Citus model that tasks read with lookup('cistern.core.spec', 'citus.PART')."""

from ansible_collections.cistern.core.plugins.plugin_utils.model.citus_backup import BackupModel
from ansible_collections.cistern.core.plugins.plugin_utils.model.citus_cluster import ClusterModel
from ansible_collections.cistern.core.plugins.plugin_utils.model.citus_operations import RestoreModel, RotationModel
from ansible_collections.cistern.core.plugins.plugin_utils.model.citus_package import PackageModel
from ansible_collections.cistern.core.plugins.plugin_utils.model.citus_server import ServerModel

SPECS = {
    "needs_run": lambda variables: ClusterModel(variables).needs_run(),
    "node": lambda variables: ClusterModel(variables).describe_node(),
    "locks": lambda variables: ClusterModel(variables).list_locks(),
    "topology": lambda variables: ClusterModel(variables).build_topology_args(),
    "apt_query": lambda variables: PackageModel(variables).build_query(),
    "packages": lambda variables: PackageModel(variables).plan(),
    "observation": lambda variables: ServerModel(variables).build_observation(),
    "changes": lambda variables: ServerModel(variables).plan_changes(),
    "certificates": lambda variables: ServerModel(variables).plan_certificates(),
    "server": lambda variables: ServerModel(variables).build_args(),
    "backup_units": lambda variables: BackupModel(variables).build_units(),
    "backup_error": lambda variables: BackupModel(variables).check_request(),
    "restore_errors": lambda variables: RestoreModel(variables).check_request(),
    "restore": lambda variables: RestoreModel(variables).build_args(),
    "restore_status": lambda variables: RestoreModel(variables).describe_status(),
    "rotation_error": lambda variables: RotationModel(variables).check_request(),
    "rotation": lambda variables: RotationModel(variables).plan(),
}
