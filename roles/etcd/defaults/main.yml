---
# The variables are documented in meta/argument_specs.yml.

etcd_address: "{{ ansible_host | default(inventory_hostname) }}"
etcd_client_port: 2379
etcd_peer_port: 2380
etcd_metrics_port: 2381
