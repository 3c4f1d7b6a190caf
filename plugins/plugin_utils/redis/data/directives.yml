---
# yamllint disable rule:line-length
# Long lines are allowed so that each directive stays on one line.
# The schema of redis.conf: one line per directive, sorted. Validation, the modules and the documentation use it, and
# tests/conformance compares it with real servers. Covered: Redis 6.0, 6.2, 7.0, 7.2, 7.4, 8.0 and Valkey 8.0.
#
# Keys of an entry:
#   type       the format of the value; see below
#   values     the words (or letters) that the type allows
#   min, max   bounds of a number, or of a string's length in bytes. The defaults are 0 and the limit of the type
#   count      the required count of numbers
#   default    the result of CONFIG GET if the directive is not set; omitted if there is none
#   live       whether CONFIG SET can change it at runtime; '6.2' means from that version on
#   since      the first Redis version that supports it; until: the last one (later ones reject or ignore it)
#   valkey     true: Valkey 8 supports it although Redis 7.2, its base, does not; only: no Redis version supports it
#   alias      the directive for which this is another name; only since, until and valkey may differ from it
#   many       the directive is repeatable, so a list becomes several lines; otherwise a list is one line's arguments
#   file_only  valid in the file, but unknown to CONFIG GET
#   secret     the value is never shown
#   package    vendor: requires Redis's bundled jemalloc (packages.redis.io), which Debian and Ubuntu do not use
# A version-dependent value is a mapping {first version: value}, with the key `valkey` for Valkey.
#
# Types of one argument:
#   bool              yes, no
#   int, long         an integer; the default max is 2^31-1 for int and 2^63-1 for long
#   octal             file mode such as 770
#   memory            bytes, or a number with b, k, kb, m, mb, g, gb
#   memory_or_percent the same, or 5%
#   enum              one of values
#   string            any string; may be empty unless min is 1
#   path, filename    an absolute path (a relative one depends on the working directory); a name without slashes
#   hostname, nodename, locale, ipv4, ipv6   strings with a limited character set
#   template          a process title with {variables}
#   events            letters of values
#   words             words of values, in one argument
# Types of several arguments (one string, split as the server splits a line, or a list):
#   flags             words of values
#   addresses         at most max addresses
#   percents          numbers from 0 to 100
#   numbers           count numbers
#   endpoint          host and port
#   save              pairs of seconds and changes
#   output_limits     class, hard limit, soft limit, seconds
#   rename            command, new name
#   user              name, ACL rules
#   module            path, arguments
#
# Deliberately omitted: obsolete directives that the server ignores, and hidden directives meant for its own tests (except
# cluster-ping-interval, without which a failover takes 50% longer). Cistern adds some bounds: hz (the server would silently
# clamp it to 1..500), maxclients (Linux allows 1048576 open files per process, and the server reserves 32), databases (each uses
# memory), file names (a longer one fails to open; appendfilename gets a suffix) and unixsocket (a longer path is truncated).
__redis_directives:
  acl-pubsub-default: {type: enum, values: [allchannels, resetchannels], default: {'6.2': allchannels, '7.0': resetchannels}, live: true, since: '6.2'}
  aclfile: {type: path, default: '', live: false}
  acllog-max-len: {type: long, default: '128', live: true}
  active-defrag-cycle-max: {type: int, min: 1, max: 99, default: '25', live: true}
  active-defrag-cycle-min: {type: int, min: 1, max: 99, default: '1', live: true}
  active-defrag-ignore-bytes: {type: memory, min: 1, default: '104857600', live: true}
  active-defrag-max-scan-fields: {type: long, min: 1, default: '1000', live: true}
  active-defrag-threshold-lower: {type: int, max: 1000, default: '10', live: true}
  active-defrag-threshold-upper: {type: int, max: 1000, default: '100', live: true}
  active-expire-effort: {type: int, min: 1, max: 10, default: '1', live: true}
  activedefrag: {type: bool, default: 'no', live: true, package: vendor}
  activerehashing: {type: bool, default: 'yes', live: true}
  always-show-logo: {type: bool, default: 'no', live: false}
  aof-disable-auto-gc: {type: bool, default: 'no', live: true, since: '7.0'}
  aof-load-truncated: {type: bool, default: 'yes', live: true}
  aof-rewrite-cpulist: {type: string, default: '', live: false, since: '7.4', valkey: true}
  aof-rewrite-incremental-fsync: {type: bool, default: 'yes', live: true}
  aof-timestamp-enabled: {type: bool, default: 'no', live: true, since: '7.0'}
  aof-use-rdb-preamble: {type: bool, default: 'yes', live: true}
  aof_rewrite_cpulist: {alias: aof-rewrite-cpulist}
  appenddirname: {type: filename, min: 1, max: 255, default: appendonlydir, live: false, since: '7.0'}
  appendfilename: {type: filename, min: 1, max: 200, default: appendonly.aof, live: false}
  appendfsync: {type: enum, values: [everysec, always, 'no'], default: everysec, live: true}
  appendonly: {type: bool, default: 'no', live: true}
  auto-aof-rewrite-min-size: {type: memory, default: '67108864', live: true}
  auto-aof-rewrite-percentage: {type: int, default: '100', live: true}
  availability-zone: {type: string, default: '', live: true, valkey: only}
  bgsave-cpulist: {type: string, default: '', live: false, since: '7.4', valkey: true}
  bgsave_cpulist: {alias: bgsave-cpulist}
  bind: {type: addresses, max: 16, default: {'6.0': '', '7.0': '* -::*'}, live: '6.2'}
  bind-source-addr: {type: string, default: '', live: true, since: '7.0'}
  bio-cpulist: {type: string, default: '', live: false, since: '7.4', valkey: true}
  bio_cpulist: {alias: bio-cpulist}
  busy-reply-threshold: {type: long, default: '5000', live: true, since: '7.0'}
  client-output-buffer-limit: {type: output_limits, default: 'normal 0 0 0 slave 268435456 67108864 60 pubsub 33554432 8388608 60', live: true, many: true}
  client-query-buffer-limit: {type: memory, min: 1048576, default: '1073741824', live: true}
  cluster-allow-pubsubshard-when-down: {type: bool, default: 'yes', live: true, since: '7.0'}
  cluster-allow-reads-when-down: {type: bool, default: 'no', live: true}
  cluster-allow-replica-migration: {type: bool, default: 'yes', live: true, since: '6.2'}
  cluster-announce-bus-port: {type: int, max: 65535, default: '0', live: true}
  cluster-announce-client-ipv4: {type: ipv4, default: '', live: true, valkey: only}
  cluster-announce-client-ipv6: {type: ipv6, default: '', live: true, valkey: only}
  cluster-announce-hostname: {type: hostname, default: '', live: true, since: '7.0'}
  cluster-announce-human-nodename: {type: nodename, default: '', live: true, since: '7.2'}
  cluster-announce-ip: {type: string, default: '', live: true}
  cluster-announce-port: {type: int, max: 65535, default: '0', live: true}
  cluster-announce-tls-port: {type: int, max: 65535, default: '0', live: true, since: '6.2'}
  cluster-blacklist-ttl: {type: long, default: '60', live: true, valkey: only}
  cluster-compatibility-sample-ratio: {type: int, max: 100, default: '0', live: true, since: '8.0'}
  cluster-config-file: {type: string, min: 1, default: nodes.conf, live: false, file_only: {'6.0': true, '7.0': false}}
  cluster-enabled: {type: bool, default: 'no', live: false}
  cluster-link-sendbuf-limit: {type: memory, default: '0', live: true, since: '7.0'}
  cluster-migration-barrier: {type: int, default: '1', live: true}
  cluster-node-timeout: {type: long, default: '15000', live: true}
  cluster-ping-interval: {type: long, default: '0', live: true, since: '7.2'}
  cluster-port: {type: int, max: 65535, default: '0', live: false, since: '7.0'}
  cluster-preferred-endpoint-type: {type: enum, values: [ip, hostname, unknown-endpoint], default: ip, live: true, since: '7.0'}
  cluster-replica-no-failover: {type: bool, default: 'no', live: true}
  cluster-replica-validity-factor: {type: int, default: '10', live: true}
  cluster-require-full-coverage: {type: bool, default: 'yes', live: true}
  cluster-slave-no-failover: {alias: cluster-replica-no-failover}
  cluster-slave-validity-factor: {alias: cluster-replica-validity-factor}
  cluster-slot-stats-enabled: {type: bool, default: 'no', live: true, valkey: only}
  crash-log-enabled: {type: bool, default: 'yes', live: true, since: '6.2'}
  crash-memcheck-enabled: {type: bool, default: 'yes', live: true, since: '6.2'}
  daemonize: {type: bool, default: 'no', live: false}
  databases: {type: int, min: 1, max: 65536, default: '16', live: false}
  dbfilename: {type: filename, max: 255, default: dump.rdb, live: {'6.0': true, '7.0': false}}
  dir: {type: path, min: 1, live: {'6.0': true, '7.0': false}}
  disable-thp: {type: bool, default: 'yes', live: {'6.2': true, '7.0': false}, since: '6.2'}
  dual-channel-replication-enabled: {type: bool, default: 'no', live: true, valkey: only}
  dynamic-hz: {type: bool, default: 'yes', live: true}
  enable-debug-command: {type: enum, values: ['no', 'yes', local], default: 'no', live: false, since: '7.0'}
  enable-module-command: {type: enum, values: ['no', 'yes', local], default: 'no', live: false, since: '7.0'}
  enable-protected-configs: {type: enum, values: ['no', 'yes', local], default: 'no', live: false, since: '7.0'}
  events-per-io-thread: {type: int, default: '2', live: true, valkey: only}
  extended-redis-compatibility: {type: bool, default: 'no', live: true, valkey: only}
  gopher-enabled: {type: bool, default: 'no', live: true, until: '6.2'}
  hash-max-listpack-entries: {type: long, default: '512', live: true, since: '7.0'}
  hash-max-listpack-value: {type: memory, default: '64', live: true, since: '7.0'}
  hash-max-ziplist-entries: {alias: hash-max-listpack-entries}
  hash-max-ziplist-value: {alias: hash-max-listpack-value}
  hide-user-data-from-log: {type: bool, default: {'7.4': 'no', valkey: 'yes'}, live: true, since: '7.4', valkey: true}
  hll-sparse-max-bytes: {type: memory, default: '3000', live: true}
  hz: {type: int, min: 1, max: 500, default: '10', live: true}
  ignore-warnings: {type: string, default: {'6.0': ARM64-COW-BUG, '6.2': ''}, live: true}
  include: {type: path, min: 1, live: false, many: true, file_only: true}
  io-threads: {type: int, min: 1, max: 128, default: '1', live: false}
  io-threads-do-reads: {type: bool, default: {'6.0': 'no', valkey: 'yes'}, live: false, until: '7.4'}
  jemalloc-bg-thread: {type: bool, default: 'yes', live: true}
  latency-monitor-threshold: {type: long, default: '0', live: true}
  latency-tracking: {type: bool, default: 'yes', live: true, since: '7.0'}
  latency-tracking-info-percentiles: {type: percents, default: '50 99 99.9', live: true, since: '7.0'}
  lazyfree-lazy-eviction: {type: bool, default: {'6.0': 'no', valkey: 'yes'}, live: true}
  lazyfree-lazy-expire: {type: bool, default: {'6.0': 'no', valkey: 'yes'}, live: true}
  lazyfree-lazy-server-del: {type: bool, default: {'6.0': 'no', valkey: 'yes'}, live: true}
  lazyfree-lazy-user-del: {type: bool, default: {'6.0': 'no', valkey: 'yes'}, live: true}
  lazyfree-lazy-user-flush: {type: bool, default: {'6.2': 'no', valkey: 'yes'}, live: true, since: '6.2'}
  lfu-decay-time: {type: int, default: '1', live: true}
  lfu-log-factor: {type: int, default: '10', live: true}
  list-compress-depth: {type: int, default: '0', live: true}
  list-max-listpack-size: {type: int, min: -2147483648, default: '-2', live: true, since: '7.0'}
  list-max-ziplist-size: {alias: list-max-listpack-size}
  loadmodule: {type: module, live: false, many: true, file_only: true}
  locale-collate: {type: locale, default: '', live: true, since: '7.2'}
  logfile: {type: path, default: '', live: false}
  loglevel: {type: enum, values: {'6.0': [debug, verbose, notice, warning], '7.2': [debug, verbose, notice, warning, nothing]}, default: notice, live: true}
  lua-replicate-commands: {type: bool, default: 'yes', live: true, until: '6.2'}
  lua-time-limit: {alias: busy-reply-threshold}
  masterauth: {type: string, secret: true, default: '', live: true}
  masteruser: {type: string, default: '', live: true}
  max-new-connections-per-cycle: {type: int, min: 1, max: 1000, default: '10', live: true, since: '7.4', valkey: true}
  max-new-tls-connections-per-cycle: {type: int, min: 1, max: 1000, default: '1', live: true, since: '7.4', valkey: true}
  maxclients: {type: int, min: 1, max: 1048544, default: '10000', live: true}
  maxmemory: {type: memory, default: '0', live: true}
  maxmemory-clients: {type: memory_or_percent, default: '0', live: true, since: '7.0'}
  maxmemory-eviction-tenacity: {type: int, max: 100, default: '10', live: true, since: '6.2'}
  maxmemory-policy: {type: enum, values: [volatile-lru, volatile-lfu, volatile-random, volatile-ttl, allkeys-lru, allkeys-lfu, allkeys-random, noeviction], default: noeviction, live: true}
  maxmemory-samples: {type: int, min: 1, max: {'6.0': null, '7.4': 64, valkey: 64}, default: '5', live: true}
  min-replicas-max-lag: {type: int, default: '10', live: true}
  min-replicas-to-write: {type: int, default: '0', live: true}
  min-slaves-max-lag: {alias: min-replicas-max-lag}
  min-slaves-to-write: {alias: min-replicas-to-write}
  no-appendfsync-on-rewrite: {type: bool, default: 'no', live: true}
  notify-keyspace-events: {type: events, values: {'6.0': 'AKEg$lshzxetm', '6.2': 'AKEg$lshzxetmd', '7.0': 'AKEg$lshzxetmdn'}, default: '', live: true}
  oom-score-adj: {type: enum, values: ['no', 'yes', relative, absolute], default: 'no', live: true}
  oom-score-adj-values: {type: numbers, count: 3, min: -2000, max: 2000, default: '0 200 800', live: true}
  pidfile: {type: path, default: '', live: false}
  port: {type: int, max: 65535, default: '6379', live: '6.2'}
  prefetch-batch-max-size: {type: int, max: 128, default: '16', live: true, valkey: only}
  primaryauth: {alias: masterauth, valkey: only}
  primaryuser: {alias: masteruser, valkey: only}
  proc-title-template: {type: template, default: '{title} {listen-addr} {server-mode}', live: true, since: '6.2'}
  propagation-error-behavior: {type: enum, values: [ignore, panic, panic-on-replicas], default: ignore, live: true, since: '7.0'}
  protected-mode: {type: bool, default: 'yes', live: true}
  proto-max-bulk-len: {type: memory, min: 1048576, default: '536870912', live: true}
  rdb-del-sync-files: {type: bool, default: 'no', live: true}
  rdb-save-incremental-fsync: {type: bool, default: 'yes', live: true}
  rdbchecksum: {type: bool, default: 'yes', live: false}
  rdbcompression: {type: bool, default: 'yes', live: true}
  rename-command: {type: rename, secret: true, live: false, many: true, file_only: true}
  repl-backlog-size: {type: memory, min: 1, default: {'6.0': '1048576', valkey: '10485760'}, live: true}
  repl-backlog-ttl: {type: long, default: '3600', live: true}
  repl-disable-tcp-nodelay: {type: bool, default: 'no', live: true}
  repl-diskless-load: {type: enum, values: [disabled, on-empty-db, swapdb], default: disabled, live: true}
  repl-diskless-sync: {type: bool, default: {'6.0': 'no', '7.0': 'yes'}, live: true}
  repl-diskless-sync-delay: {type: int, default: '5', live: true}
  repl-diskless-sync-max-replicas: {type: int, default: '0', live: true, since: '7.0'}
  repl-ping-replica-period: {type: int, min: 1, default: '10', live: true}
  repl-ping-slave-period: {alias: repl-ping-replica-period}
  repl-timeout: {type: int, min: 1, default: '60', live: true}
  replica-announce-ip: {type: string, default: '', live: true}
  replica-announce-port: {type: int, max: 65535, default: '0', live: true}
  replica-announced: {type: bool, default: 'yes', live: true, since: '6.2'}
  replica-full-sync-buffer-limit: {type: memory, default: '0', live: true, since: '8.0'}
  replica-ignore-disk-write-errors: {type: bool, default: 'no', live: true, since: '7.0'}
  replica-ignore-maxmemory: {type: bool, default: 'yes', live: true}
  replica-lazy-flush: {type: bool, default: {'6.0': 'no', valkey: 'yes'}, live: true}
  replica-priority: {type: int, default: '100', live: true}
  replica-read-only: {type: bool, default: 'yes', live: true}
  replica-serve-stale-data: {type: bool, default: 'yes', live: true}
  replicaof: {type: endpoint, default: '', live: false}
  requirepass: {type: string, secret: true, max: {'6.0': 512, '6.2': null}, default: '', live: true}
  sanitize-dump-payload: {type: enum, values: ['no', 'yes', clients], default: 'no', live: true, since: '6.2'}
  save: {type: save, default: {'6.0': '', '6.2': '3600 1 300 100 60 10000'}, live: true, many: true}
  server-cpulist: {type: string, default: '', live: false, since: '7.4', valkey: true}
  server_cpulist: {alias: server-cpulist}
  set-max-intset-entries: {type: long, default: '512', live: true}
  set-max-listpack-entries: {type: long, default: '128', live: true, since: '7.2'}
  set-max-listpack-value: {type: long, default: '64', live: true, since: '7.2'}
  set-proc-title: {type: bool, default: 'yes', live: false, since: '6.2'}
  shutdown-on-sigint: {type: flags, values: [default, save, nosave, now, force], default: default, live: true, since: '7.0'}
  shutdown-on-sigterm: {type: flags, values: [default, save, nosave, now, force], default: default, live: true, since: '7.0'}
  shutdown-timeout: {type: int, default: '10', live: true, since: '7.0'}
  slave-announce-ip: {alias: replica-announce-ip}
  slave-announce-port: {alias: replica-announce-port}
  slave-ignore-maxmemory: {alias: replica-ignore-maxmemory}
  slave-lazy-flush: {alias: replica-lazy-flush}
  slave-priority: {alias: replica-priority}
  slave-read-only: {alias: replica-read-only}
  slave-serve-stale-data: {alias: replica-serve-stale-data}
  slaveof: {alias: replicaof}
  slowlog-log-slower-than: {type: long, min: -1, default: '10000', live: true}
  slowlog-max-len: {type: long, default: '128', live: true}
  socket-mark-id: {type: int, max: 4294967295, default: '0', live: false, since: '7.0'}
  stop-writes-on-bgsave-error: {type: bool, default: 'yes', live: true}
  stream-node-max-bytes: {type: memory, default: '4096', live: true}
  stream-node-max-entries: {type: long, default: '100', live: true}
  supervised: {type: enum, values: [upstart, systemd, auto, 'no'], default: 'no', live: false}
  syslog-enabled: {type: bool, default: 'no', live: false}
  syslog-facility: {type: enum, values: [user, local0, local1, local2, local3, local4, local5, local6, local7], default: local0, live: false}
  syslog-ident: {type: string, default: {'6.0': redis, valkey: valkey}, live: false}
  tcp-backlog: {type: int, default: '511', live: false}
  tcp-keepalive: {type: int, default: '300', live: true}
  timeout: {type: int, default: '0', live: true}
  tls-auth-clients: {type: enum, values: ['no', 'yes', optional], default: 'yes', live: true}
  tls-ca-cert-dir: {type: path, default: '', live: true}
  tls-ca-cert-file: {type: path, default: '', live: true}
  tls-cert-file: {type: path, default: '', live: true}
  tls-ciphers: {type: string, default: '', live: true}
  tls-ciphersuites: {type: string, default: '', live: true}
  tls-client-cert-file: {type: path, default: '', live: true, since: '6.2'}
  tls-client-key-file: {type: path, default: '', live: true, since: '6.2'}
  tls-client-key-file-pass: {type: string, secret: true, default: '', live: true, since: '6.2'}
  tls-cluster: {type: bool, default: 'no', live: true}
  tls-dh-params-file: {type: path, default: '', live: true}
  tls-key-file: {type: path, default: '', live: true}
  tls-key-file-pass: {type: string, secret: true, default: '', live: true, since: '6.2'}
  tls-port: {type: int, max: 65535, default: '0', live: '6.2'}
  tls-prefer-server-ciphers: {type: bool, default: 'no', live: true}
  tls-protocols: {type: words, values: [TLSv1, TLSv1.1, TLSv1.2, TLSv1.3], default: '', live: true}
  tls-replication: {type: bool, default: 'no', live: true}
  tls-session-cache-size: {type: int, default: '20480', live: true}
  tls-session-cache-timeout: {type: int, default: '300', live: true}
  tls-session-caching: {type: bool, default: 'yes', live: true}
  tracking-table-max-keys: {type: long, default: '1000000', live: true}
  unixsocket: {type: path, max: 107, default: '', live: false}
  unixsocketgroup: {type: string, default: '', live: false, valkey: only}
  unixsocketperm: {type: octal, default: '0', live: false}
  user: {type: user, secret: true, live: false, many: true, file_only: true}
  zset-max-listpack-entries: {type: long, default: '128', live: true, since: '7.0'}
  zset-max-listpack-value: {type: memory, default: '64', live: true, since: '7.0'}
  zset-max-ziplist-entries: {alias: zset-max-listpack-entries}
  zset-max-ziplist-value: {alias: zset-max-listpack-value}
