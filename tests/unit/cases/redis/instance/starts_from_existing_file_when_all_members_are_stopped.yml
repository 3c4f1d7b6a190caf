# After a power failure, the files decide the roles. The initial primary is irrelevant.
deployment:
  is: {initial: 10.0.0.2 6379}
  view: {nodes: {10.0.0.1 6379: {is_reachable: false}, 10.0.0.2 6379: {is_reachable: false}, 10.0.0.3 6379: {is_reachable: false}}}
state:
  unit: {active: inactive, pid: 0, started: 0}
  running: null
  running_version: null
  has_data_files: true
steps:
  - [UNIT_START, redis-server.service]
