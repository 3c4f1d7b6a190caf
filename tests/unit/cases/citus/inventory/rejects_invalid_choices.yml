common: {citus_restart_policy: never, postgresql_package_source: apt, citus_node_state: gone}
hosts: {c: }
errors:
  - [VAR_INVALID_CHOICE, postgresql_package_source, pgdg, distribution, repository, apt, '[c]']
  - [VAR_INVALID_CHOICE, citus_node_state, present, absent, gone, '[c]']
  - [VAR_INVALID_CHOICE, citus_restart_policy, rolling, report, never, '[c]']
