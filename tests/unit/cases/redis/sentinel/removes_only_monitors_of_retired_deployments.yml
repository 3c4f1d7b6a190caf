# `queue` has the name of a retired deployment, but monitors another server.
spec: {retired: [{name: sessions, endpoint: 10.0.0.1 6380}, {name: queue, endpoint: 10.0.0.1 6381}]}
state: {monitors: {sessions: {ip: 10.0.0.1, port: '6380'}, queue: {ip: 10.0.0.9, port: '6381'}}}
steps:
  - [SENTINEL_REMOVE_MONITOR, sessions]
notes:
  - [SENTINEL_UNMANAGED_MONITOR, queue]
observed: []
