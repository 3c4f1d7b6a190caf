# There are too few Sentinels for a failover.
deployment:
  is: {mode: sentinel, me: 10.0.0.1 6379}
  view:
    nodes: {10.0.0.1 6379: {is_reachable: false, error: it does not run}}
    sentinels: {10.0.0.1 26379: {is_reachable: true, primary: 10.0.0.1 6379, replicas: [], flags: [master, s_down, o_down]}}
state:
  unit: {active: inactive, pid: 0, started: 0}
  running: null
  running_version: null
  replicaof: ''
  has_data_files: true
  data: {has_data: true, keys: 7, replication_id: one, offset: 100}
steps:
  - [UNIT_START, redis-server.service]
