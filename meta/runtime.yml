---
# The tested versions. Any release can remove an internal interface that plugins/plugin_utils/ansible_compat.py uses.
requires_ansible: '>=2.16.0,<2.23.0'

# The modules that have no action plugin of their own.
plugin_routing:
  modules:
    backup_probe: {action_plugin: cistern.core.report}
    citus_backup: {action_plugin: cistern.core.report}
    citus_health: {action_plugin: cistern.core.report}
    citus_observe: {action_plugin: cistern.core.plain}
    citus_password: {action_plugin: cistern.core.report}
    citus_table: {action_plugin: cistern.core.report}
    citus_update_paths: {action_plugin: cistern.core.plain}
    client_certificate: {action_plugin: cistern.core.plain}
    env_file: {action_plugin: cistern.core.report}
    proxy_health: {action_plugin: cistern.core.report}
    redis_backup: {action_plugin: cistern.core.report}
    redis_backup_export: {action_plugin: cistern.core.report}
    redis_cluster_sources: {action_plugin: cistern.core.plain}
    redis_health: {action_plugin: cistern.core.report}
    redis_observe: {action_plugin: cistern.core.plain}
    redis_password: {action_plugin: cistern.core.report}
    redis_promote: {action_plugin: cistern.core.report}
    redis_remove: {action_plugin: cistern.core.report}
