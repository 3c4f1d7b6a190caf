accepts_same_port_on_different_addresses:
  hosts:
    a: {machine: m, says: {redis_bind: [10.0.0.1]}}
    b: {machine: m, says: {redis_instance: two, redis_bind: [10.0.0.2]}}

port_conflict_points_to_explicitly_set_port:
  # The error gives the location of the explicit value, not of the default.
  hosts:
    a: {machine: m, origins: [redis_port], says: {redis_port: 6379}}
    b: {machine: m, says: {redis_instance: two}}
  errors:
    - [REDIS_PORT_DUPLICATE, redis_port, 'hosts.yml:1', [6379, b, m]]

rejects_addresses_unreachable_by_peers:
  common: {redis_mode: replication}
  hosts:
    a: {machine: 127.0.0.1}
    b: {machine: 10.0.0.2, says: {redis_bind: [127.0.0.1]}}
    d: {machine: d.example.com, says: {redis_address: 10.0.0.4}}
  errors:
    - [REDIS_ADDRESS_LOOPBACK, cache, a, 127.0.0.1, redis_address]
    - [REDIS_BIND_LOOPBACK_ONLY, cache, redis_bind, b, 10.0.0.2]

rejects_alternative_loopback_addresses:
  common: {redis_mode: replication}
  hosts:
    a: {machine: 127.0.1.1}
    b: {machine: 10.0.0.2, says: {redis_bind: [127.0.0.1, '-::1']}}
    c: {machine: 10.0.0.3, says: {redis_bind: [127.0.0.1, 10.0.0.3]}}
  errors:
    - [REDIS_ADDRESS_LOOPBACK, cache, a, 127.0.1.1, redis_address]
    - [REDIS_BIND_LOOPBACK_ONLY, cache, redis_bind, b, 10.0.0.2]

rejects_declared_and_derived_ports_out_of_range:
  common: {redis_mode: sentinel, redis_tls: required, redis_password: long-enough-for-all}
  hosts:
    a: {machine: 10.0.0.1, says: {redis_tls_port: 70000, redis_sentinel_port: 0, redis_sentinel_tls_port: -1}}
    # The TLS ports derived from these ports exceed 65535.
    b: {machine: 10.0.0.2, says: {redis_port: 65000, redis_sentinel_port: 64536}}
    c: {machine: 10.0.0.3, says: {redis_port: 64535, redis_sentinel_port: 64534, redis_announce_port: 0}}
  errors:
    - [VAR_OUT_OF_RANGE, redis_tls_port, [1, 65535, 70000], '[a]']
    - [VAR_OUT_OF_RANGE, redis_sentinel_port, [1, 65535, 0], '[a]']
    - [VAR_OUT_OF_RANGE, redis_sentinel_tls_port, [1, 65535, -1], '[a]']
    - [TLS_DEFAULT_PORT_INVALID, redis_tls_port, 66000, 1000, redis_port, 65535, '[b]']
    - [TLS_DEFAULT_PORT_INVALID, redis_sentinel_tls_port, 65536, 1000, redis_sentinel_port, 65535, '[b]']

rejects_duplicate_address_and_port:
  common: {redis_mode: replication, redis_address: 10.0.0.9}
  hosts: {a: {machine: 10.0.0.1}, b: {machine: 10.0.0.2}}
  errors:
    - [REDIS_ENDPOINT_DUPLICATE, redis_address, a, b, 10.0.0.9 6379]

rejects_duplicate_port_on_one_machine:
  hosts:
    a: {machine: m}
    b: {machine: m, says: {redis_instance: two}}
  errors:
    - [REDIS_PORT_DUPLICATE, redis_port, [6379, a, m]]

rejects_wildcard_address:
  common: {redis_mode: replication}
  hosts:
    a: {machine: 10.0.0.1, says: {redis_address: 0.0.0.0}}
    b: {machine: 10.0.0.2, says: {redis_address: '::'}}
    c: {machine: 10.0.0.3}
  errors:
    - [REDIS_ADDRESS_LOOPBACK, cache, a, 0.0.0.0, redis_address]
    - [REDIS_ADDRESS_LOOPBACK, cache, b, redis_address]

wildcard_bind_conflicts_with_same_port_on_any_address:
  hosts:
    a: {machine: m, says: {redis_bind: [10.0.0.1]}}
    b: {machine: m, says: {redis_instance: two, redis_bind: ['*']}}
    c: {machine: n, says: {redis_bind: ['-::']}}
    d: {machine: n, says: {redis_instance: two, redis_bind: [10.0.0.2]}}
  errors:
    - [REDIS_PORT_DUPLICATE, redis_port, [6379, a, m], '[a, b]']
    - [REDIS_PORT_DUPLICATE, redis_port, [6379, c, n], '[c, d]']
