spec:
  deployments:
    - {name: cache, nodes: [], quorum: 3, auth_pass: open, settings: {}}
    - {name: sessions, nodes: [], quorum: 3, auth_pass: open, settings: {}}
state:
  primaries: {sessions: 10.0.0.3 6380}
  unknown_primaries: {sessions: {code: SOME_PROBLEM, problem: why}}
  expected: {sessions: {replicas: [], sentinels: []}}
# The other deployment is still updated.
steps:
  - [SENTINEL_SET_CONFIG, [cache, quorum, 2, 3]]
