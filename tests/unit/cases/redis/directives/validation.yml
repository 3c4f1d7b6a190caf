accepts_common_configuration_on_all_versions:
  # The baseline and the most common additions.
  versions: ['6.0', '6.2.14', '5:7.0.15-1~deb12u5', '7.2', '7.4.1', '8.0.2', valkey 8.0.1, null]
  config:
    timeout: 300
    maxmemory: 256mb
    maxmemory-policy: allkeys-lru
    save: ['900 1', '300 10', '60 10000']
    loglevel: notice
    appendonly: true
    appendfsync: everysec
    requirepass: 'sp ace "quo"te'' #hash back\slash ünï'
    client-output-buffer-limit: ['replica 256mb 64mb 60', 'pubsub 32mb 8mb 60']
    bind: [127.0.0.1, '::1']
    replica-priority: 100
    rename-command: ['FLUSHALL ""', 'KEYS keys-of-mine']
    oom-score-adj: false
    unixsocket: null
  errors: []

accepts_few_clients_for_io_threads_before_redis_8:
  versions: ['6.0', '7.4', valkey 8.0.1, null]
  config: {io-threads: 82, maxclients: 1}
  errors: []

accepts_valid_acl_users:
  versions: ['7.0', '8.0']
  config:
    user:
      - app on ">pa ss" ~app:* &news:* +@read -@dangerous +config|get
      - 'admin on #e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855 ~* &* +@all (+get ~x)'
  errors: []

accepts_valkey_directives_but_not_newer_redis_ones:
  versions: [valkey 8.0.1]
  config: {primaryauth: secret, availability-zone: a, server-cpulist: 0-1, replica-full-sync-buffer-limit: 0, hide-user-data-from-log: true}
  errors:
    - [REDIS_DIRECTIVE_TOO_NEW, replica-full-sync-buffer-limit, ['8.0', Valkey]]

activedefrag_requires_package_with_jemalloc:
  versions: ['7.0', '8.0']
  config: {activedefrag: true}
  errors:
    - [REDIS_DIRECTIVE_NEEDS_JEMALLOC, activedefrag]

applies_value_range_of_redis_7_4:
  versions: ['7.4', '8.0', valkey 8.0]
  config: {maxmemory-samples: 65}
  errors:
    - [VAR_OUT_OF_RANGE, maxmemory-samples, [1, 64, 65]]

rejects_configuration_without_listener:
  versions: ['6.0', '8.0', null]
  config: {port: 0}
  errors:
    - [REDIS_NO_LISTENER, port, 0, tls-port, unixsocket]

rejects_directive_set_under_both_aliases:
  versions: ['6.0', '7.0', '8.0', null]
  config: {slave-priority: 10, replica-priority: 20}
  errors:
    - [REDIS_DIRECTIVE_DUPLICATE, replica-priority, slave-priority]

rejects_directives_unavailable_in_redis_6_0:
  versions: ['6.0.16']
  config: {hash-max-listpack-value: 64, hash-max-ziplist-entries: 64}
  errors:
    - [REDIS_DIRECTIVE_TOO_NEW, hash-max-listpack-value, hash-max-ziplist-value, ['7.0', '6.0']]

rejects_directives_unavailable_in_redis_7_0:
  versions: ['7.0.15']
  config: {set-max-listpack-value: 64, hide-user-data-from-log: true, gopher-enabled: false, primaryauth: secret, availability-zone: a}
  errors:
    - [REDIS_DIRECTIVE_VALKEY_ONLY, availability-zone]
    - [REDIS_DIRECTIVE_REMOVED, gopher-enabled, ['6.2', '7.0']]
    - [REDIS_DIRECTIVE_TOO_NEW, hide-user-data-from-log, ['7.4', '7.0']]
    - [REDIS_DIRECTIVE_VALKEY_ONLY, primaryauth]
    - [REDIS_DIRECTIVE_TOO_NEW, set-max-listpack-value, ['7.2', '7.0']]

rejects_invalid_choices:
  versions: ['7.0']
  config:
    appendonly: maybe
    appendfsync: sometimes
    loglevel: nothing
    maxmemory-policy: LRU
    notify-keyspace-events: KEq
    shutdown-on-sigterm: save nosave
    tls-protocols: TLSv1.2,TLSv1.3
    appendfilename: a/b
  errors:
    - [VAR_INVALID_FORMAT, appendfilename, a/b]
    - [VAR_INVALID_CHOICE, appendfsync, 'everysec, always, no', sometimes]
    - [VAR_WRONG_TYPE, appendonly, maybe]
    - [VAR_INVALID_CHOICE, loglevel, 'debug, verbose, notice, warning', nothing]
    - [VAR_INVALID_CHOICE, maxmemory-policy,
       'volatile-lru, volatile-lfu, volatile-random, volatile-ttl, allkeys-lru, allkeys-lfu, allkeys-random, noeviction', LRU]
    - [VAR_INVALID_CHOICE, notify-keyspace-events, AKEg$lshzxetmdn, q]
    - [REDIS_DIRECTIVE_CONFLICT, shutdown-on-sigterm, nosave]
    - [VAR_INVALID_CHOICE, tls-protocols, 'TLSv1, TLSv1.1, TLSv1.2, TLSv1.3', 'TLSv1.2,TLSv1.3']

rejects_invalid_units_and_values_out_of_range:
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

rejects_malformed_values:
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

rejects_replicaof_and_high_port_in_cluster_mode:
  versions: ['7.0', '8.0', null]
  config: {cluster-enabled: true, replicaof: 10.0.0.1 6379, port: 60000}
  errors:
    - [CLUSTER_BUS_PORT_INVALID, port, 55535, cluster-port, 10000]
    - [REDIS_DIRECTIVE_CONFLICT, replicaof, cluster-enabled]

rejects_tls_port_without_certificates:
  versions: ['6.0', '8.0', null]
  config: {tls-port: 6380}
  errors:
    - [TLS_DIRECTIVE_MISSING, tls-port, tls-cert-file]
    - [TLS_DIRECTIVE_MISSING, tls-port, tls-key-file]
    - [TLS_DIRECTIVE_MISSING, tls-port, tls-ca-cert-file, tls-ca-cert-dir]

rejects_too_few_clients_for_io_threads:
  # Redis 8.0.2 exits with "Can't register file event for IO thread notifications".
  versions: ['8.0']
  config: {io-threads: 82, maxclients: 1}
  errors:
    - [REDIS_MAXCLIENTS_TOO_LOW, maxclients, 182, 82, io-threads]

rejects_unknown_directives:
  versions: ['7.0', '8.0', null]
  config: {maxmemroy: 1gb, MAXMEMORY: 1gb, max_clients: 5, nonsense: 1, sentinel: monitor a 127.0.0.1 6379 2, search.threads: 4}
  errors:
    - [REDIS_DIRECTIVE_UNKNOWN, MAXMEMORY, maxmemory]
    - [REDIS_DIRECTIVE_UNKNOWN, max_clients, maxclients]
    - [REDIS_DIRECTIVE_UNKNOWN, maxmemroy, maxmemory]
    - [REDIS_DIRECTIVE_UNKNOWN, nonsense]
    - [REDIS_DIRECTIVE_UNKNOWN, search.threads]
    - [REDIS_DIRECTIVE_SENTINEL_ONLY, sentinel]

rejects_user_directive_with_aclfile:
  versions: ['7.0']
  config: {user: app on, aclfile: /etc/redis/users.acl}
  errors:
    - [REDIS_DIRECTIVE_CONFLICT, aclfile]

unknown_version_accepts_directives_of_any_version:
  # Only values that no supported version accepts are rejected.
  versions: [null]
  config: {set-max-listpack-value: 64, gopher-enabled: false, primaryauth: secret, loglevel: nothing, maxmemory: x}
  errors:
    - [VAR_INVALID_SIZE, maxmemory, 256mb, x]
