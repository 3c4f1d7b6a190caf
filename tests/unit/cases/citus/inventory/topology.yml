accepts_coordinator_with_two_workers:
  hosts: {coordinator: {machine: 10.0.0.1}, worker1: {machine: 10.0.0.2}, worker2: {machine: 10.0.0.3}}

accepts_single_node_cluster:
  # A cluster can start as a coordinator without workers.
  hosts: {coordinator: {machine: 127.0.0.1}}

detects_duplicate_hostname_despite_case_and_trailing_dot:
  hosts:
    c: {machine: 10.0.0.1, says: {citus_address: DB.example.org}}
    w: {machine: 10.0.0.2, says: {citus_address: db.example.org.}}
  errors:
    - [CITUS_ENDPOINT_DUPLICATE, citus_port, DB.example.org, 5432]

non_numeric_coordinator_port_causes_no_port_conflict:
  hosts:
    c: {machine: m, says: {citus_port: many}}
    w: {machine: m, says: {citus_port: 1, citus_instance: w}}
  errors:
    - [VAR_WRONG_TYPE, citus_port, many, '[c]']
  warnings:
    - CITUS_NODES_SHARE_MACHINE

non_numeric_worker_port_causes_no_port_conflict:
  hosts:
    c: {machine: m, says: {citus_port: 1}}
    w: {machine: m, says: {citus_port: many, citus_instance: w}}
  errors:
    - [VAR_WRONG_TYPE, citus_port, many, '[w]']
  warnings:
    - CITUS_NODES_SHARE_MACHINE

rejects_absent_coordinator:
  hosts: {c: {says: {citus_node_state: absent}}, w: {says: {citus_node_state: absent}}}
  errors:
    - [CITUS_COORDINATOR_NOT_REMOVABLE, citus_node_state, cistern.core.citus_remove, '[c]']

rejects_data_directory_shared_by_two_nodes:
  hosts:
    c: {machine: 10.0.0.1, says: {citus_address: 10.0.0.1}}
    w:
      machine: 10.0.0.1
      says: {citus_address: 10.0.0.2, citus_port: 5433, citus_instance: two, citus_data_dir: /var/lib/postgresql/17/x/../citus/}
  errors:
    - [CITUS_DATA_DIR_DUPLICATE, citus_data_dir]
  warnings:
    - CITUS_NODES_SHARE_MACHINE

rejects_duplicate_address_and_port:
  hosts:
    c: {machine: 10.0.0.1}
    w1: {machine: 10.0.0.2, says: {citus_address: 10.0.0.1}}
    w2: {machine: 10.0.0.3, says: {citus_port: '5432'}}
  errors:
    - [CITUS_ENDPOINT_DUPLICATE, citus_port, 10.0.0.1, 5432, '[c, w1]']

rejects_duplicate_cluster_name_on_one_machine:
  hosts:
    c: {machine: m, says: {citus_data_dir: /srv/c}}
    w: {machine: m, says: {citus_port: 5433, citus_data_dir: /srv/w}}
  errors:
    - [CITUS_INSTANCE_DUPLICATE, citus_instance]
  warnings:
    - CITUS_NODES_SHARE_MACHINE

rejects_loopback_address:
  hosts:
    c: {machine: 10.0.0.1, says: {citus_address: 127.0.1.1}}
    w1: {machine: localhost}
    w2: {machine: 10.0.0.3, says: {citus_address: '::1'}}
  errors:
    - [CITUS_ADDRESS_IS_LOOPBACK, citus_address, 127.0.1.1, '[c]']
    - [CITUS_ADDRESS_IS_LOOPBACK, citus_address, localhost, '[w1]']
    - [CITUS_ADDRESS_IS_LOOPBACK, citus_address, '::1', '[w2]']

rejects_same_port_on_two_addresses_of_one_machine:
  # Both nodes would use the same Unix socket.
  hosts:
    c: {machine: 10.0.0.1, says: {citus_data_dir: /data}}
    w: {machine: 10.0.0.1, says: {citus_address: 10.0.0.2, citus_instance: second, citus_data_dir: /data}}
  errors:
    - [CITUS_PORT_DUPLICATE, citus_port, 5432]
    - [CITUS_DATA_DIR_DUPLICATE, citus_data_dir]
  warnings:
    - CITUS_NODES_SHARE_MACHINE

rejects_two_coordinators:
  coordinators: [a, b]
  hosts: {a: null, b: null, w: null}
  errors:
    - [CITUS_MULTIPLE_COORDINATORS, citus_coordinator, 2, '[a, b]']

rejects_two_hosts_describing_same_node:
  hosts: {c: {machine: 10.0.0.1}, w: {machine: 10.0.0.1, says: {citus_port: '5432'}}}
  errors:
    - [CITUS_ENDPOINT_DUPLICATE, citus_port, 10.0.0.1, 5432]
    - [CITUS_INSTANCE_DUPLICATE, citus_instance]
  warnings:
    - CITUS_NODES_SHARE_MACHINE

rejects_wildcard_address:
  hosts:
    c: {machine: 10.0.0.1, says: {citus_address: 0.0.0.0}}
    w: {machine: 10.0.0.2, says: {citus_address: '::'}}
  errors:
    - [CITUS_ADDRESS_IS_LOOPBACK, citus_address, 0.0.0.0, '[c]']
    - [CITUS_ADDRESS_IS_LOOPBACK, citus_address, ':', '[w]']

requires_coordinator:
  coordinators: []
  hosts: {a: null, b: null}
  errors:
    - [CITUS_COORDINATOR_MISSING, citus_coordinator, cistern_groups]

warns_of_two_nodes_on_one_machine:
  hosts:
    c: {machine: 10.0.0.1}
    w1: {machine: 10.0.0.2}
    w2: {machine: 10.0.0.2, says: {citus_port: 5433, citus_instance: second}}
  warnings:
    - [CITUS_NODES_SHARE_MACHINE, '[w1, w2]']
