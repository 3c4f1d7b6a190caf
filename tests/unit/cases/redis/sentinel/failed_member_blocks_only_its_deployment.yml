# The restart and the reset are deferred too.
spec:
  failed_hosts: [b]
  deployments:
    - {name: cache, nodes: [{host: b}], sentinels: [], quorum: 3, auth_pass: open, settings: {}}
    - {name: sessions, nodes: [{host: c}], sentinels: [], quorum: 3, auth_pass: open, settings: {}}
state:
  is_written_by_cistern: false
  stale_members: {cache: [10.0.0.9 6379]}
  monitors: {sessions: {quorum: '2', auth-pass: open}}
  expected: {sessions: {}}
steps:
  - [SENTINEL_SET_CONFIG, [sessions, quorum, 2, 3]]
observed: [sessions]
