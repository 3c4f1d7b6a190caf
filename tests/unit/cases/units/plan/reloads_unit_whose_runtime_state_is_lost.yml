have: {failing_check: [a.service]}
steps:
  - [UNIT_RELOAD, a.service]
