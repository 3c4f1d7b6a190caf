accepts_localhost_on_single_machine:
  redis:
    a: {machine: m, says: {redis_mode: replication, redis_address: localhost, redis_bind: [127.0.0.1]}, found: {}}

accepts_missing_optional_bind_address:
  redis:
    a: {says: {redis_bind: [127.0.0.1, '-203.0.113.11', '*']}, found: {unbindable_addresses: [203.0.113.11], local_addresses: [10.0.0.5]}}

accepts_single_citus_node_on_loopback:
  citus:
    a:
      says: {citus_address: a.net, citus_bind: [127.0.0.1]}
      found: {local_addresses: [10.0.0.1], names: {a.net: {addresses: [127.0.1.1]}}}

checks_port_and_bind_of_sentinel_only_host:
  redis:
    a: &of {says: {redis_mode: sentinel}}
  sentinels:
    s:
      says: {redis_sentinel_bind: [203.0.113.7]}
      found:
        unbindable_addresses: [203.0.113.7]
        local_addresses: [10.0.0.7]
        listeners: [{port: 26379, address: 203.0.113.7, process: {unit: sentinel.service, program: /opt/redis-server}}]
  errors:
    - [HOST_PORT_IN_USE, redis_sentinel_port, 26379, sentinel.service, /opt/redis-server, systemctl disable --now sentinel.service]
    - [HOST_ADDRESS_MISSING, redis_sentinel_bind, 'redis_sentinel_bind: [10.0.0.7]', [203.0.113.7, 10.0.0.7]]

rejects_citus_bind_to_nat_address:
  citus:
    a: {says: {citus_address: 203.0.113.11}, found: {unbindable_addresses: [203.0.113.11], local_addresses: [10.0.0.5]}}
  errors:
    - [HOST_ADDRESS_MISSING, citus_bind, 'citus_bind: [127.0.0.1, 10.0.0.5]', [a, 203.0.113.11, 10.0.0.5]]

rejects_missing_bind_source_address:
  redis:
    a: {says: {redis_config: {bind-source-addr: 203.0.113.11}}, found: {unbindable_addresses: [203.0.113.11], local_addresses: [10.0.0.5]}}
  errors:
    - [HOST_ADDRESS_MISSING, bind-source-addr, redis_config, [a, 203.0.113.11, 10.0.0.5, 'bind-source-addr: 10.0.0.5']]

rejects_redis_bind_to_nat_address:
  redis:
    a:
      says: {redis_mode: replication, redis_address: 203.0.113.11}
      found: {unbindable_addresses: [203.0.113.11], local_addresses: ['2001:db8::5', 10.0.0.5]}
  errors:
    - [HOST_ADDRESS_MISSING, redis_bind, 'redis_bind: [127.0.0.1, 10.0.0.5]', [a, 203.0.113.11, '2001:db8::5, 10.0.0.5']]

rejects_sentinel_bind_to_nat_address:
  redis:
    a:
      says: {redis_mode: sentinel, redis_address: 203.0.113.11, redis_bind: [127.0.0.1, 10.0.0.5]}
      found: {unbindable_addresses: [203.0.113.11], local_addresses: [10.0.0.5]}
  errors:
    - [HOST_ADDRESS_MISSING, redis_sentinel_bind, 'redis_sentinel_bind: [127.0.0.1, 10.0.0.5]', [a, 203.0.113.11, 10.0.0.5]]

suggests_local_addresses_for_missing_bind_addresses:
  redis:
    a:
      says: {redis_bind: [203.0.113.11, 203.0.113.12, 127.0.0.1]}
      found: {unbindable_addresses: [203.0.113.11, 203.0.113.12], local_addresses: [10.0.0.5, 10.0.0.6]}
    b:
      says: {redis_bind: [127.0.0.1, 203.0.113.11]}
      found: {unbindable_addresses: [203.0.113.11]}
    c:
      says: {redis_bind: [127.0.0.1, '2001:db8::9']}
      found: {unbindable_addresses: ['2001:db8::9'], local_addresses: [10.0.0.5, '2001:db8::5']}
    d:
      says: {redis_bind: [127.0.0.1, '2001:db8::9']}
      found: {unbindable_addresses: ['2001:db8::9'], local_addresses: [10.0.0.5]}
    e:
      says: {redis_bind: ['-203.0.113.11', 127.0.0.1]}
      found: {unbindable_addresses: ['-203.0.113.11'], local_addresses: [10.0.0.5]}
    f:
      says: {redis_config: {bind-source-addr: '2001:db8::9'}}
      found: {unbindable_addresses: ['2001:db8::9'], local_addresses: [10.0.0.5]}
  errors:
    - [HOST_ADDRESS_MISSING, redis_bind, 'redis_bind: [10.0.0.5, 127.0.0.1]', [a, 203.0.113.11, 203.0.113.12, '10.0.0.5, 10.0.0.6']]
    - [HOST_ADDRESS_MISSING, redis_bind, 'redis_bind: [127.0.0.1]', [b, 203.0.113.11]]
    - [HOST_ADDRESS_MISSING, redis_bind, 'redis_bind: [127.0.0.1, 2001:db8::5]', [c, '2001:db8::9', '10.0.0.5, 2001:db8::5']]
    - [HOST_ADDRESS_MISSING, redis_bind, 'redis_bind: [127.0.0.1]', [d, '2001:db8::9', 10.0.0.5]]
    - [HOST_ADDRESS_MISSING, bind-source-addr, redis_config, [f, '2001:db8::9', 10.0.0.5]]

suggests_loopback_bind_without_other_addresses:
  redis:
    a:
      says: {redis_bind: [10.0.0.9]}
      found: {local_addresses: [], unbindable_addresses: [10.0.0.9]}
  errors:
    - [HOST_ADDRESS_MISSING, redis_bind, 'redis_bind: [127.0.0.1]', [a, 10.0.0.9]]
