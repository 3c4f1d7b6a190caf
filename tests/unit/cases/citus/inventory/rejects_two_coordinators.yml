coordinators: [a, b]
hosts: {a: null, b: null, w: null}
errors:
  - [CITUS_MULTIPLE_COORDINATORS, citus_coordinator, 2, '[a, b]']
