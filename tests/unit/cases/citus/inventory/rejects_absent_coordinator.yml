hosts: {c: {says: {citus_node_state: absent}}, w: {says: {citus_node_state: absent}}}
errors:
  - [CITUS_COORDINATOR_NOT_REMOVABLE, citus_node_state, cistern.core.citus_remove, '[c]']
