versions: ['7.0', '7.2']
config:
  maxmemory: lots
  proto-max-bulk-len: 1kb
  repl-backlog-size: 1t
  maxmemory-clients: 120%
  hz: 1000
  port: 70000
  databases: 0
  timeout: '010'
  unixsocketperm: '888'
  maxmemory-samples: -1
errors:
  - [VAR_OUT_OF_RANGE, databases, [1, 65536, 0]]
  - [VAR_OUT_OF_RANGE, hz, [1, 500, 1000]]
  - [VAR_INVALID_SIZE, maxmemory, 256mb, lots]
  - [VAR_OUT_OF_RANGE, maxmemory-clients, [0%, 100%, 120%]]
  - [VAR_OUT_OF_RANGE, maxmemory-samples, [1, 2147483647, -1]]
  - [VAR_OUT_OF_RANGE, port, [0, 65535, 70000]]
  - [VAR_OUT_OF_RANGE, proto-max-bulk-len, [1048576, 9223372036854775807, 1kb]]
  - [VAR_INVALID_SIZE, repl-backlog-size, 256mb, 1t]
  - [VAR_WRONG_TYPE, timeout, '010']
  - [VAR_INVALID_FORMAT, unixsocketperm, 770, 888]
