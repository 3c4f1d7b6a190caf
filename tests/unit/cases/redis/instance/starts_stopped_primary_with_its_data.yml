deployment:
  is: {me: 10.0.0.1 6379}
  seen:
    nodes:
      10.0.0.1 6379: {answers: false}
      10.0.0.2 6379: {link: false}
      10.0.0.3 6379: {link: false}
have:
  unit: {active: inactive, pid: 0, started: 0}
  replicaof: ''
  running: null
  running_version: null
  stored: true
  data: {has_data: true, keys: 7, replication_id: one, offset: 100}
steps:
  - [UNIT_START, redis-server.service]
