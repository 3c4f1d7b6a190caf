coordinators: []
hosts: {a: null, b: null}
errors:
  - [CITUS_COORDINATOR_MISSING, citus_coordinator, cistern_groups]
