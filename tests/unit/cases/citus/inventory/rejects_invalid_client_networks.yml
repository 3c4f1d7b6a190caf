hosts: {c: {says: {citus_client_networks: [10.0.0.0/8, 10.0.0.5, 10.0.0.5/24, all, 7, '2001:DB8::/32', '2001:db8::1']}}}
errors:
  - [VAR_INVALID_NETWORK, citus_client_networks, 10.0.0.5, 10.0.0.5/32, '[c]']
  - [VAR_INVALID_NETWORK, citus_client_networks, 10.0.0.5/24, 10.0.0.0/24, '[c]']
  - [VAR_INVALID_NETWORK, citus_client_networks, all, 192.0.2.0/24, '[c]']
  - [VAR_INVALID_NETWORK, citus_client_networks, 7, 192.0.2.0/24, '[c]']
  - [VAR_INVALID_NETWORK, citus_client_networks, '2001:db8::1', '2001:db8::1/128', '[c]']
