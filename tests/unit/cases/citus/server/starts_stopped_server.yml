have: {running: null, versions: {}, unit: {active: inactive}}
steps:
  - [UNIT_START, 15/citus]
