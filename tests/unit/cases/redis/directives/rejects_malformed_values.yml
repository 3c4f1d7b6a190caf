versions: ['7.0', null]
config:
  maxmemory: [1gb, 2gb]
  timeout: {seconds: 5}
  save: 900 1 300
  client-output-buffer-limit: [normal 0 0]
  oom-score-adj-values: 0 200
  replicaof: 10.0.0.1
  user: 'app on "'
  lfu-log-factor: 1.5
  cluster-announce-ip: true
  requirepass: 12345678
  masteruser: "a\nport 1"
errors:
  - [VAR_INVALID_FORMAT, client-output-buffer-limit, "0 0 0'", "'normal 0 0'"]
  - [VAR_YAML_UNQUOTED_BOOLEAN, cluster-announce-ip]
  - [VAR_YAML_UNQUOTED_NUMBER, lfu-log-factor]
  - [VAR_LINE_BREAK, masteruser]
  - [REDIS_DIRECTIVE_NOT_REPEATABLE, maxmemory]
  - [VAR_INVALID_FORMAT, oom-score-adj-values, 3, 2]
  - [VAR_INVALID_FORMAT, replicaof]
  - [VAR_YAML_UNQUOTED_NUMBER, requirepass]
  - [VAR_INVALID_FORMAT, save, "'900 1'", "'900 1 300'"]
  - [VAR_NOT_SCALAR, timeout]
  - [REDIS_QUOTE_UNCLOSED, user]
