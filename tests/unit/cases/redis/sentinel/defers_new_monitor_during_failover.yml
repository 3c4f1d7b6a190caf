spec:
  deployments:
    - {name: cache, nodes: [], quorum: 2, auth_pass: open, settings: {down-after-milliseconds: '5000', failover-timeout: '60000', parallel-syncs: '1'}}
    - {name: sessions, nodes: [], quorum: 3, auth_pass: open, settings: {}}
state: {primaries: {sessions: 10.0.0.3 6380}, blocked: {sessions: {code: SOME_PROBLEM, problem: why}}, expected: {sessions: {replicas: [], sentinels: []}}}
steps: []
