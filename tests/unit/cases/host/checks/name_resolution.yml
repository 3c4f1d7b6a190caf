accepts_bind_to_ipv4_only_name:
  # Redis binds the IPv4 address of a name.
  redis:
    a:
      says: {redis_mode: replication, redis_address: a.net, redis_bind: [a.net]}
      found: {local_addresses: [10.0.0.1], names: {a.net: {addresses: [10.0.0.1]}}}

accepts_citus_bound_to_its_hostname:
  # PostgreSQL listens on all addresses of a name.
  citus:
    a:
      says: {citus_address: a.net, citus_bind: [a.net]}
      found: {local_addresses: ['fd00::1'], names: {a.net: {addresses: ['fd00::1']}}}
    b:
      says: {citus_address: 10.0.0.2, citus_bind: [10.0.0.2]}
      found: {local_addresses: [10.0.0.2], names: {a.net: {addresses: ['fd00::1']}}}

accepts_consistently_resolved_names:
  redis:
    a:
      says: {redis_mode: replication, redis_address: A.net, redis_bind: [127.0.0.1, 10.0.0.1]}
      found: {local_addresses: [10.0.0.1], names: {A.net: {addresses: [10.0.0.1]}, B.net: {addresses: [10.0.0.2]}}}
    b:
      says: {redis_mode: replication, redis_address: B.net, redis_bind: [127.0.0.1, 10.0.0.2]}
      found: {local_addresses: [10.0.0.2], names: {A.net: {addresses: [10.0.0.1]}, B.net: {addresses: [10.0.0.2]}}}

accepts_name_resolving_to_shared_bridge_address:
  # An address that several machines have does not identify a machine.
  redis:
    a:
      says: {redis_mode: replication, redis_address: a.net, redis_bind: ['*']}
      found: {local_addresses: [10.0.0.1, 172.17.0.1], names: {a.net: {addresses: [172.17.0.1]}}}
    b:
      says: {redis_mode: replication, redis_address: 10.0.0.2}
      found: {local_addresses: [10.0.0.2, 172.17.0.1], names: {a.net: {addresses: [172.17.0.1]}}}

accepts_own_loopback_name_on_single_machine:
  # No other machine has to connect.
  redis:
    a:
      says: {redis_mode: replication, redis_address: a.net, redis_bind: [127.0.0.1]}
      found: {local_addresses: [10.0.0.1], names: {a.net: {addresses: [127.0.1.1]}}}

citus_accepts_dual_stack_name_but_not_loopback_name:
  citus:
    a:
      says: {citus_address: a.net, citus_bind: [10.0.0.1]}
      found: {local_addresses: [10.0.0.1, 'fd00::1'], names: {a.net: {addresses: ['fd00::1', 10.0.0.1]}}}
    b:
      says: {citus_address: b.net, citus_bind: [10.0.0.2]}
      found: {local_addresses: [10.0.0.2], names: {a.net: {addresses: ['fd00::1', 10.0.0.1]}, b.net: {addresses: [127.0.1.1], in_etc_hosts: true}}}
  errors:
    - [HOST_OWN_NAME_LOOPBACK, citus_address, b, b.net, 127.0.1.1, /etc/hosts, 'citus_address: 10.0.0.2']

citus_rejects_name_that_reverse_lookup_does_not_return:
  # pg_hba.conf matches a host name by a reverse lookup. b is correct: only other machines must find its name.
  citus:
    a:
      says: {citus_address: a.net, citus_bind: [10.0.0.1]}
      found: {local_addresses: [10.0.0.1], names: {a.net: {addresses: [10.0.0.1]}, b.net: {addresses: [10.0.0.2], reverse_names: [B.net]}}}
    b:
      says: {citus_address: b.net, citus_bind: [10.0.0.2]}
      found:
        local_addresses: [10.0.0.2]
        names: {a.net: {addresses: [10.0.0.1], reverse_names: [ip-10-0-0-1.internal]}, b.net: {addresses: [10.0.0.2], reverse_names: [b]}}
  errors:
    - [HOST_NAME_REVERSE_MISMATCH, citus_address, 'citus_address: 10.0.0.1', [b, ip-10-0-0-1.internal, a.net]]

citus_with_own_certificate_rule_needs_no_reverse_lookup:
  citus:
    a:
      says: {citus_address: a.net, citus_bind: [10.0.0.1]}
      found: {local_addresses: [10.0.0.1], names: {a.net: {addresses: [10.0.0.1]}}}
    b:
      says:
        citus_address: 10.0.0.2
        citus_bind: [10.0.0.2]
        citus_hba: [{type: hostssl, database: all, user: all, address: 10.0.0.0/24, method: cert, options: map=citus}]
      found: {local_addresses: [10.0.0.2], names: {a.net: {addresses: [10.0.0.1], reverse_names: []}}}

groups_hosts_that_resolve_name_to_wrong_machine:
  redis:
    a:
      says: {redis_mode: replication, redis_address: a.net, redis_bind: [10.0.0.1]}
      found: {local_addresses: [10.0.0.1], names: {a.net: {addresses: [10.0.0.1]}}}
    b:
      says: {redis_mode: replication, redis_address: 10.0.0.2}
      found: {local_addresses: [10.0.0.2], names: {a.net: {addresses: [10.0.0.2]}}}
    c:
      says: {redis_mode: replication, redis_address: 10.0.0.3}
      found: {local_addresses: [10.0.0.3], names: {a.net: {addresses: [10.0.0.2]}}}
  errors:
    - [HOST_NAME_WRONG_MACHINE, redis_address, 'redis_address: 10.0.0.1', /etc/hosts, [b, c, a.net, 10.0.0.2, a]]

groups_hosts_with_same_addresses_in_other_order:
  redis:
    a:
      says: {redis_mode: replication, redis_address: a.net, redis_bind: [10.0.0.1]}
      found: {local_addresses: [10.0.0.1], names: {a.net: {addresses: [10.0.0.1]}}}
    b:
      says: {redis_mode: replication, redis_address: 10.0.0.2}
      found: {local_addresses: [10.0.0.2], names: {a.net: {addresses: [203.0.113.1, 203.0.113.2]}}}
    c:
      says: {redis_mode: replication, redis_address: 10.0.0.3}
      found: {local_addresses: [10.0.0.3], names: {a.net: {addresses: [203.0.113.2, 203.0.113.1]}}}
  warnings:
    - [HOST_NAME_INCONSISTENT, redis_address, /etc/hosts, [a.net, 10.0.0.1, a, '203.0.113.1, 203.0.113.2', 'b, c']]

prefers_dns_result_of_host_that_owns_the_name:
  # Two inventory hosts on one machine returned different results.
  redis:
    z:
      machine: m
      says: {redis_mode: replication, redis_address: 10.0.0.1, redis_instance: z, redis_port: 6380}
      found: {local_addresses: [10.0.0.1], names: {a.net: {error: Name or service not known}}}
    a:
      machine: m
      says: {redis_mode: replication, redis_address: a.net, redis_bind: [10.0.0.1]}
      found: {local_addresses: [10.0.0.1], names: {a.net: {addresses: [10.0.0.1]}}}
    b:
      says: {redis_mode: replication, redis_address: 10.0.0.2}
      found: {local_addresses: [10.0.0.2], names: {a.net: {addresses: [10.0.0.1]}}}

rejects_bind_hostname_without_local_address:
  redis:
    a: {says: {redis_bind: [127.0.0.1, nat.example.net]}, found: {unbindable_addresses: [nat.example.net], local_addresses: [10.0.0.5]}}
  errors:
    - [HOST_ADDRESS_MISSING, redis_bind, 'redis_bind: [127.0.0.1, 10.0.0.5]', [a, nat.example.net, 10.0.0.5]]

rejects_bind_to_name_that_resolves_to_ipv6_first:
  redis:
    a:
      says: {redis_mode: replication, redis_address: a.net, redis_bind: [a.net]}
      found: {local_addresses: [10.0.0.1, 'fd00::1'], names: {a.net: {addresses: ['fd00::1', 10.0.0.1]}}}
  errors:
    - [HOST_NAME_NOT_BOUND, redis_address, 'redis_address: 10.0.0.1', redis_bind, [a, a.net, 'fd00::1, 10.0.0.1', 'fd00::1']]

rejects_citus_name_resolving_to_unbound_address:
  citus:
    a:
      says: {citus_address: a.net, citus_bind: [10.0.0.1]}
      found: {local_addresses: [10.0.0.1, 10.0.0.9], names: {a.net: {addresses: [10.0.0.9]}}}
    b:
      says: {citus_address: 10.0.0.2, citus_bind: [10.0.0.2]}
      found: {local_addresses: [10.0.0.2], names: {a.net: {addresses: [10.0.0.9]}}}
  errors:
    - [HOST_NAME_NOT_BOUND, citus_address, 'citus_address: 10.0.0.1', citus_bind, [a, a.net, 10.0.0.9]]
    - [HOST_NAME_NOT_BOUND, citus_address, 'citus_address: 10.0.0.1', citus_bind, [b, a.net, 10.0.0.9, a]]

rejects_dual_stack_name_with_first_address_unbound:
  redis:
    a:
      says: {redis_mode: replication, redis_address: a.net, redis_bind: [127.0.0.1, 10.0.0.1]}
      found: {local_addresses: [10.0.0.1, 'fd00::1'], names: {a.net: {addresses: ['fd00::1', 10.0.0.1]}}}
  errors:
    - [HOST_NAME_NOT_BOUND, redis_address, 'redis_address: 10.0.0.1', redis_bind, [a, a.net, 'fd00::1, 10.0.0.1', 'fd00::1']]

rejects_name_resolving_to_unbound_address:
  redis:
    a:
      says: {redis_mode: replication, redis_address: a.net, redis_bind: [127.0.0.1, 10.0.0.1]}
      found: {local_addresses: [10.0.0.1, 10.9.9.9], names: {a.net: {addresses: [10.9.9.9]}}}
  errors:
    - [HOST_NAME_NOT_BOUND, redis_address, 'redis_address: 10.0.0.1', redis_bind, [a, a.net, 10.9.9.9]]

rejects_name_resolving_to_wrong_machine:
  redis:
    a:
      says: {redis_mode: replication, redis_address: a.net, redis_bind: [10.0.0.1]}
      found: {local_addresses: [10.0.0.1, 172.17.0.1], names: {a.net: {addresses: [10.0.0.1]}}}
    b:
      says: {redis_mode: replication, redis_address: 10.0.0.2}
      found: {local_addresses: [10.0.0.2, 172.17.0.1], names: {a.net: {addresses: [10.0.0.2]}}}
  errors:
    - [HOST_NAME_WRONG_MACHINE, redis_address, 'redis_address: 10.0.0.1', /etc/hosts, [b, a.net, 10.0.0.2, a]]

rejects_name_that_sentinel_does_not_bind:
  redis:
    a:
      says: {redis_mode: sentinel, redis_address: a.net, redis_bind: [10.0.0.1], redis_sentinel_bind: [127.0.0.1]}
      found: {local_addresses: [10.0.0.1], names: {a.net: {addresses: [10.0.0.1]}}}
  errors:
    - [HOST_NAME_NOT_BOUND, redis_address, redis_sentinel_bind, [a, a.net, 10.0.0.1]]

rejects_name_unresolvable_on_all_hosts:
  redis:
    a:
      says: {redis_mode: replication, redis_address: a.net, redis_bind: ['*']}
      found: {local_addresses: [10.0.0.1], names: {a.net: {error: Name or service not known}}}
    b:
      says: {redis_mode: replication, redis_address: 10.0.0.2}
      found: {local_addresses: [10.0.0.2], names: {a.net: {error: Name or service not known}}}
  errors:
    - [HOST_NAME_UNRESOLVED, redis_address, /etc/hosts, [a, a.net, Name or service not known]]
    - [HOST_NAME_UNRESOLVED, redis_address, /etc/hosts, [b, a.net, Name or service not known, a]]

rejects_name_unresolvable_on_its_own_host:
  redis:
    a:
      says: {redis_mode: replication, redis_address: a.net, redis_bind: ['*']}
      found: {local_addresses: [10.0.0.1], names: {a.net: {error: Name or service not known}}}
    b:
      says: {redis_mode: replication, redis_address: 10.0.0.2}
      found: {local_addresses: [10.0.0.2], names: {a.net: {addresses: [10.0.0.1]}}}
  errors:
    - [HOST_NAME_UNRESOLVED, redis_address, 'redis_address: 10.0.0.1', /etc/hosts, [a, a.net, Name or service not known]]

rejects_name_unresolvable_on_peer:
  redis:
    a:
      says: {redis_mode: replication, redis_address: a.net, redis_bind: [10.0.0.1]}
      found: {local_addresses: [10.0.0.1], names: {a.net: {addresses: [10.0.0.1]}, b.net: {error: Name or service not known}}}
    b:
      says: {redis_mode: replication, redis_address: b.net, redis_bind: [10.0.0.2]}
      found: {local_addresses: [10.0.0.2], names: {a.net: {addresses: [10.0.0.1]}, b.net: {addresses: [10.0.0.2]}}}
  errors:
    - [HOST_NAME_UNRESOLVED, redis_address, 'redis_address: 10.0.0.2', /etc/hosts, [a, b.net, Name or service not known, b]]

rejects_name_with_one_address_on_wrong_machine:
  redis:
    a:
      says: {redis_mode: replication, redis_address: a.net, redis_bind: ['*']}
      found: {local_addresses: [10.0.0.1, 10.9.0.1], names: {a.net: {addresses: [10.0.0.1]}}}
    b:
      says: {redis_mode: replication, redis_address: 10.0.0.2}
      found: {local_addresses: [10.0.0.2], names: {a.net: {addresses: [10.0.0.2, 10.0.0.1]}}}
    c:
      says: {redis_mode: replication, redis_address: 10.0.0.3}
      found: {local_addresses: [10.0.0.3], names: {a.net: {addresses: [10.0.0.1]}}}
  errors:
    - [HOST_NAME_WRONG_MACHINE, redis_address, 'redis_address: 10.0.0.1', /etc/hosts, [b, a.net, 10.0.0.2, a]]

rejects_own_loopback_name_with_loopback_bind:
  redis:
    a:
      says: {redis_mode: replication, redis_address: a.net, redis_bind: [127.0.0.1]}
      found: {local_addresses: [10.0.0.1], names: {a.net: {addresses: [127.0.1.1]}}}
    b:
      says: {redis_mode: replication, redis_address: 10.0.0.2}
  errors:
    - [HOST_OWN_NAME_LOOPBACK, redis_address, a, a.net, 127.0.1.1, 'redis_address: 10.0.0.1', 10.0.0.1]

rejects_own_loopback_name_without_instance_wildcard_bind:
  redis:
    a:
      says: {redis_mode: sentinel, redis_address: a.net, redis_bind: [127.0.0.1, 10.0.0.1], redis_sentinel_bind: ['*']}
      found: {local_addresses: [10.0.0.1], names: {a.net: {addresses: [127.0.1.1]}}}
    b:
      says: {redis_mode: sentinel, redis_address: 10.0.0.2, redis_sentinel_bind: [10.0.0.2]}
      found: {local_addresses: [10.0.0.2], names: {a.net: {addresses: [10.0.0.1]}}}
  errors:
    - [HOST_OWN_NAME_LOOPBACK, redis_address, a, a.net, 127.0.1.1, 'redis_address: 10.0.0.1', 10.0.0.1]

rejects_own_loopback_name_without_sentinel_wildcard_bind:
  # The instance listens on all addresses, including 127.0.1.1. The Sentinel does not.
  redis:
    a:
      says: {redis_mode: sentinel, redis_address: a.net, redis_bind: ['*'], redis_sentinel_bind: [127.0.0.1, 10.0.0.1]}
      found: {local_addresses: [10.0.0.1], names: {a.net: {addresses: [127.0.1.1]}}}
    b:
      says: {redis_mode: sentinel, redis_address: 10.0.0.2, redis_sentinel_bind: [10.0.0.2]}
      found: {local_addresses: [10.0.0.2], names: {a.net: {addresses: [10.0.0.1]}}}
  errors:
    - [HOST_OWN_NAME_LOOPBACK, redis_address, a, a.net, 127.0.1.1, 'redis_address: 10.0.0.1', 10.0.0.1]

rejects_own_name_resolving_to_loopback:
  redis:
    a:
      origins: [redis_address]
      says: &a {redis_mode: sentinel, redis_address: A.Example.NET, redis_bind: [127.0.0.1, 10.0.0.1], redis_sentinel_bind: [127.0.0.1, 10.0.0.1]}
      found: {local_addresses: [10.0.0.1], names: {A.Example.NET: {addresses: [127.0.1.1], in_etc_hosts: true}, b.example.net.: {addresses: [10.0.0.2]}}}
    b:
      says: {redis_mode: sentinel, redis_address: b.example.net., redis_bind: [127.0.0.1, 10.0.0.2], redis_sentinel_bind: [127.0.0.1, 10.0.0.2]}
      found: {local_addresses: [10.0.0.2], names: {A.Example.NET: {addresses: [10.0.0.1]}, b.example.net.: {addresses: [10.0.0.2]}}}
  errors:
    - [HOST_OWN_NAME_LOOPBACK, redis_address, 'hosts.yml:1', a, a.example.net, 127.0.1.1, /etc/hosts, 'redis_address: 10.0.0.1']

rejects_peer_name_mapped_to_loopback_in_hosts_file:
  redis:
    a:
      says: {redis_mode: replication, redis_address: a.net, redis_bind: [10.0.0.1]}
      found: {local_addresses: [10.0.0.1], names: {a.net: {addresses: [10.0.0.1]}, b.net: {addresses: [127.0.0.1], in_etc_hosts: true}}}
    b:
      says: {redis_mode: replication, redis_address: b.net, redis_bind: [10.0.0.2]}
      found: {local_addresses: [10.0.0.2], names: {a.net: {addresses: [10.0.0.1]}, b.net: {addresses: [10.0.0.2]}}}
  errors:
    - [HOST_PEER_NAME_LOOPBACK, redis_address, /etc/hosts, [a, b.net, b, 127.0.0.1]]

rejects_peer_name_resolving_to_loopback_in_dns:
  redis:
    a:
      says: {redis_mode: replication, redis_address: a.net, redis_bind: [10.0.0.1]}
      found: {local_addresses: [10.0.0.1], names: {a.net: {addresses: [10.0.0.1]}}}
    b:
      says: {redis_mode: replication, redis_address: 10.0.0.2}
      found: {local_addresses: [10.0.0.2], names: {a.net: {addresses: [10.0.0.1, '::1']}}}
  errors:
    - [HOST_PEER_NAME_LOOPBACK, redis_address, [b, a.net, a, '::1']]

reports_unresolved_name_once_per_machine:
  redis:
    a:
      says: {redis_mode: replication, redis_address: a.net, redis_bind: [10.0.0.1]}
      found: {local_addresses: [10.0.0.1], names: {a.net: {addresses: [10.0.0.1]}}}
    b:
      machine: m
      says: {redis_mode: replication, redis_address: 10.0.0.2}
      found: {local_addresses: [10.0.0.2], names: {a.net: {error: Name or service not known}}}
    c:
      machine: m
      says: {redis_mode: replication, redis_address: 10.0.0.2, redis_instance: c, redis_port: 6380}
      found: {local_addresses: [10.0.0.2], names: {a.net: {error: Name or service not known}}}
  errors:
    - [HOST_NAME_UNRESOLVED, redis_address, 'redis_address: 10.0.0.1', /etc/hosts, [b, a.net, Name or service not known, a]]

skips_name_of_host_that_was_not_queried:
  # The host's addresses are unknown, so the resolved address cannot be checked.
  redis:
    a: {says: {redis_mode: replication, redis_address: a.net, redis_bind: [10.0.0.1]}}
    b:
      says: {redis_mode: replication, redis_address: 10.0.0.2}
      found: {local_addresses: [10.0.0.2], names: {a.net: {addresses: [10.0.0.2]}}}

warns_of_dns_timeout:
  redis:
    a:
      says: {redis_mode: replication, redis_address: a.net, redis_bind: [10.0.0.1]}
      found: {local_addresses: [10.0.0.1], names: {a.net: {error: TIMEOUT}}}
  warnings:
    - [HOST_DNS_TIMEOUT, redis_address, a, 3, a.net, /etc/hosts]

warns_of_dual_stack_name_with_ipv6_wildcard_bind:
  redis:
    a:
      says: {redis_mode: replication, redis_address: a.net, redis_bind: ['-::*']}
      found: {local_addresses: [10.0.0.1, 'fd00::1'], names: {a.net: {addresses: ['fd00::1', 10.0.0.1]}}}
  warnings:
    - [HOST_NAME_NOT_BOUND, redis_address, 'redis_address: fd00::1', redis_bind, [a, a.net, 'fd00::1, 10.0.0.1', 10.0.0.1]]

warns_of_dual_stack_name_with_second_address_unbound:
  redis:
    a:
      says: {redis_mode: replication, redis_address: a.net, redis_bind: [127.0.0.1, 10.0.0.1]}
      found: {local_addresses: [10.0.0.1, 'fd00::1'], names: {a.net: {addresses: [10.0.0.1, 'fd00::1']}}}
  warnings:
    - [HOST_NAME_NOT_BOUND, redis_address, 'redis_address: 10.0.0.1', redis_bind, [a, a.net, '10.0.0.1, fd00::1', 'fd00::1']]

warns_of_name_resolving_differently_between_hosts:
  redis:
    a:
      says: {redis_mode: replication, redis_address: a.net, redis_bind: [10.0.0.1]}
      found: {local_addresses: [10.0.0.1], names: {a.net: {addresses: [10.0.0.1]}}}
    b:
      says: {redis_mode: replication, redis_address: 10.0.0.2}
      found: {local_addresses: [10.0.0.2], names: {a.net: {addresses: [203.0.113.1]}}}
  warnings:
    - [HOST_NAME_INCONSISTENT, redis_address, /etc/hosts, [a.net, 10.0.0.1, a, 203.0.113.1, b]]

warns_of_own_loopback_name_with_wildcard_bind:
  redis:
    a:
      says: {redis_mode: replication, redis_address: a.net, redis_bind: ['*']}
      found: {local_addresses: [10.0.0.1], names: {a.net: {addresses: [127.0.1.1]}, b.net: {addresses: [10.0.0.2]}}}
    b:
      says: {redis_mode: replication, redis_address: b.net, redis_bind: ['*']}
      found: {local_addresses: [10.0.0.2], names: {a.net: {addresses: [10.0.0.1]}, b.net: {addresses: [10.0.0.2]}}}
  warnings:
    - [HOST_OWN_NAME_LOOPBACK, redis_address, a, a.net, 127.0.1.1, 'redis_address: 10.0.0.1', 10.0.0.1]

warns_of_unbound_address_of_name_behind_nat:
  # Clients try the NAT address first. One of the local addresses is not bound.
  redis:
    a:
      says: {redis_mode: replication, redis_address: a.net, redis_bind: [10.0.0.1]}
      found: {local_addresses: [10.0.0.1, 10.0.0.9], names: {a.net: {addresses: [203.0.113.1, 10.0.0.1, 10.0.0.9]}}}
  warnings:
    - [HOST_NAME_NOT_BOUND, redis_address, 'redis_address: 10.0.0.1', redis_bind, [a, a.net, '203.0.113.1, 10.0.0.1, 10.0.0.9', 10.0.0.9]]

warns_once_of_own_loopback_name_for_instance_and_sentinel:
  redis:
    a:
      says: {redis_mode: sentinel, redis_address: a.net, redis_bind: ['*'], redis_sentinel_bind: ['*']}
      found: {local_addresses: [10.0.0.1], names: {a.net: {addresses: [127.0.1.1]}}}
    b:
      says: {redis_mode: sentinel, redis_address: 10.0.0.2, redis_sentinel_bind: [10.0.0.2]}
      found: {local_addresses: [10.0.0.2], names: {a.net: {addresses: [10.0.0.1]}}}
  warnings:
    - [HOST_OWN_NAME_LOOPBACK, redis_address, a, a.net, 127.0.1.1, 'redis_address: 10.0.0.1', 10.0.0.1]
