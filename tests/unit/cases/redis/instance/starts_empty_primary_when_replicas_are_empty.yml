deployment:
  is: {me: 10.0.0.1 6379}
  view:
    nodes:
      10.0.0.1 6379: {is_reachable: false}
      10.0.0.2 6379: {is_link_up: false, keys: 0}
      10.0.0.3 6379: {is_link_up: false, keys: 0}
state:
  unit: {active: inactive, pid: 0, started: 0}
  replicaof: ''
  running: null
  running_version: null
steps:
  - [UNIT_START, redis-server.service]
