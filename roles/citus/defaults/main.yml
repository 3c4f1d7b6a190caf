---
# What each variable means is said in meta/argument_specs.yml, the one reference; here are the values alone.
# citus_password has no default: the inventory must say it.

# -- what is installed, and where it comes from; PostgreSQL has its own name, since it is not Citus' alone
postgresql_version: '17'  # noqa: var-naming[no-role-prefix]
postgresql_package_source: pgdg  # noqa: var-naming[no-role-prefix]
postgresql_apt_repository: {}  # noqa: var-naming[no-role-prefix]
citus_version: '13.2'
citus_package: postgresql-{postgresql}-citus-{citus}
citus_apt_repository: {}
citus_package_hold: true

# -- the node
citus_cluster: citus
citus_address: "{{ ansible_host | default(inventory_hostname) }}"
citus_port: 5432
citus_bind: "{{ ['127.0.0.1', citus_address] }}"
citus_data_dir: "/var/lib/postgresql/{{ postgresql_version }}/{{ citus_cluster }}"
citus_node_state: present

# -- the database, and who connects
citus_database: chat
citus_role: chat_app
citus_clients: []
citus_client_connections: 100
citus_hba: []

# -- what is distributed
citus_tables: {}
citus_rebalance: false
citus_move_seconds: 3600

# -- its backups; none
citus_backup: {}

# -- settings in PostgreSQL's own spelling: environment, group, host
citus_config: {}
citus_group_config: {}
citus_host_config: {}

# -- how a change is made
citus_restart_policy: rolling

# -- certificates of the nodes
citus_ca_dir: "{{ inventory_dir | default(playbook_dir, true) | cistern.core.default_ca_dir('citus') }}"
citus_ca_certificate: ''
citus_ca_key: ''
citus_ca_passphrase: ''
citus_certificate_names: []
citus_certificate_days: 397
