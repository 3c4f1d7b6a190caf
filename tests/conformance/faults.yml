# Common redis.conf mistakes, for the generator. /WORKDIR is replaced by the candidate's directory, and PORT by a free port.

# Values of the wrong type, for any directive.
kinds: [true, maybe, 'true', 'on', 1, 0, 1.5, '1e3', '', none, '0x10', '010', '+5', ' 5', '5 ', '٣', [1, 2], {a: 1}, lots,
        a b, '-5', '--', '[]', no one, none 1]

# Sizes and limits that look valid but may not be.
units: [256MiB, 1t, 1tb, 1.5gb, 1 gb, mb, b, gb1, 1kib, 101%, 5 %, '-5%', '%', 1bb, 256 mb, '1_000', '1,000', 10gigabytes, 1kB,
        99999999999gb, '18446744073709551616', normal 1t 0 0, normal 0 0 -1, master 0 0 0, normal 0 0, normal 0 0 0 x,
        normal 0 0 1s]

# Too many, too few or wrong arguments, by type.
arity:
  save: ['900', 900 1 300, 0 1, 900 -1, x y, [900 1, ''], 900 1s, [[]], 1 1 1 1 1, -1 1]
  output_limits: [normal, '', [], normal 0 0 0 pubsub, foo 0 0 0, [normal 0 0 0, normal]]
  rename: ['FLUSHALL ""', "flushdb ''", DEBUG dbg, KEYS keys-secret, get put, nosuch x, GET SET, keys, KEYS a b, quit bye,
           hexpire x, waitaof x, stralgo s, KEYS "a b", '', [KEYS x, KEYS y], [KEYS x, GET x], [KEYS x, GET keys],
           [DEBUG a, OBJECT b], [KEYS x, SET KEYS]]
  numbers: ['0', 0 0, 0 0 0 0, 0 0 3000, a b c, '', -2001 0 0, 0  5   9]
  endpoint: [host, host 1 2, host port, host 65536, host -1, '', no one, a 0]
  percents: ['101', '-1', x, 50 x, nan, '1e1', '.5', '5.', inf]
  flags: ['', save nosave, bogus, save bogus, [], default default]
  addresses: ['', [], [127.0.0.1, ''], 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16 17, 127.0.0.1 'a b']
  module: ['', module.so, []]
  template: ['{nope}', '{title', '}', '', ' ', '{', '{title}', '{}', '{{', '{unixsocket}', '{tls-port}', '{server-mode}',
             '{config-file}']

# Combinations of directives that are each valid alone.
together:
  - {cluster-enabled: true, replicaof: 127.0.0.1 1, port: PORT}
  - {cluster-enabled: true, port: PORT, bind: 127.0.0.1}
  - {cluster-enabled: true, port: 60000, bind: 127.0.0.1}
  - {cluster-enabled: true, port: 60000, cluster-port: PORT, bind: 127.0.0.1}
  - {port: 0}
  - {port: 0, unixsocket: /WORKDIR/s.sock}
  - {bind: '', port: PORT}
  - {bind: '', unixsocket: /WORKDIR/s.sock}
  - {tls-port: PORT}
  - {tls-replication: true}
  - {tls-cluster: 'yes'}
  - {tls-port: PORT, tls-cert-file: /WORKDIR/tls.crt, tls-key-file: /WORKDIR/tls.key}
  - {tls-port: PORT, port: PORT, tls-cert-file: /WORKDIR/tls.crt, tls-key-file: /WORKDIR/tls.key, tls-auth-clients: 'no'}
  - {tls-port: PORT, port: 0, tls-cert-file: /WORKDIR/tls.crt, tls-key-file: /WORKDIR/tls.key, tls-auth-clients: false, bind: 127.0.0.1,
     tls-ca-cert-file: '', tls-ca-cert-dir: '', tls-client-cert-file: '', tls-client-key-file: '', tls-dh-params-file: '',
     tls-key-file-pass: '', tls-client-key-file-pass: '', tls-ciphers: '', tls-ciphersuites: ''}
  - {user: a on, aclfile: /WORKDIR/users.acl}
  - {active-defrag-cycle-min: 50, active-defrag-cycle-max: 10}
  - {activedefrag: true}
  - {io-threads: 60, maxclients: 20}
  - {appendonly: true, appendfilename: x, dir: /WORKDIR}
  - {maxmemory: 1kb, maxmemory-policy: noeviction}
  - {sentinel: x}
  - {search.threads: 4}

# Obsolete directives, and directives that exist only for the Redis test suite.
dead: [list-max-ziplist-entries, vm-enabled, glueoutputbuf, use-exit-on-panic, key-load-delay, lua-replicate-commands,
       io-threads-do-reads, gopher-enabled, hash-max-zipmap-entries]

# ACL rules that are valid in any order on every Redis version.
good_rules: ['on', 'off', '~*', resetkeys ~a, +@all, -@all, +@read, +get, -flushall, nopass, '>pass', '">pa \"ss"', reset, resetpass,
             '#abababababababababababababababababababababababababababababababab']
