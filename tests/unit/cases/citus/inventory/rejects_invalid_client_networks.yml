hosts: {c: {says: {citus_clients: [10.0.0.0/8, 10.0.0.5, 10.0.0.5/24, all, 7, '2001:DB8::/32', '2001:db8::1']}}}
errors:
  - [VAR_INVALID_NETWORK, citus_clients, 10.0.0.5, 10.0.0.5/32, '[c]']
  - [VAR_INVALID_NETWORK, citus_clients, 10.0.0.5/24, 10.0.0.0/24, '[c]']
  - [VAR_INVALID_NETWORK, citus_clients, all, 192.0.2.0/24, '[c]']
  - [VAR_INVALID_NETWORK, citus_clients, 7, 192.0.2.0/24, '[c]']
  - [VAR_INVALID_NETWORK, citus_clients, '2001:db8::1', '2001:db8::1/128', '[c]']
