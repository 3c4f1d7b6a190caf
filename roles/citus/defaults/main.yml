---
# The application's password is required and has no default. It needs at least 16 characters:
#
#   citus_password: "{{ vault_citus_password }}"
#
# Memory, WAL and logging are postgresql.conf settings. The role computes their defaults, here for 4 GB of memory, 3 nodes and a 128 GB volume.
# Put the ones that you want to change into citus_config. The others keep their defaults.
#
#   citus_config:
#     shared_buffers: 1024MB              # a quarter of the memory
#     effective_cache_size: 3072MB        # three quarters of the memory
#     maintenance_work_mem: 256MB         # a sixteenth of the memory, from 64MB to 2GB
#     max_wal_size: 4096MB                # WAL between checkpoints; less on a small volume
#     log_min_duration_statement: 1s      # slower statements are logged
#
# `make docs` copies the comments and literal values below from meta/argument_specs.yml. docs/reference/citus.md has the full descriptions.

# -- PostgreSQL settings for the environment, a group and a host, in increasing precedence
# PostgreSQL settings for the whole environment, in postgresql.conf syntax.
citus_config: {}
# PostgreSQL settings for a group, such as citus_worker.
citus_group_config: {}
# PostgreSQL settings for a single host.
citus_host_config: {}

# -- Database and client access
# Name of the application's database.
citus_database: app
# Locale of citus_database, which determines how text is sorted and classified (LC_COLLATE and LC_CTYPE).
citus_locale: C.UTF-8
# The PostgreSQL login role that owns the database and runs migrations.
citus_user: app
# Networks, in CIDR notation, from which the application may connect with TLS and its password. If empty, it cannot connect over the network.
citus_client_networks: []
# Maximum number of client connections per node.
citus_max_client_connections: 100
# Additional pg_hba.conf rules.
citus_hba: []
# Additional database users with access to all existing and future tables of citus_user.
citus_users: []
# PostgreSQL extensions to create in citus_database on all nodes.
citus_extensions: []

# -- Versions and package sources. The postgresql_ variables have no role prefix because they are not specific to Citus.
# Major version of PostgreSQL.
postgresql_version: '17'  # noqa: var-naming[no-role-prefix]
# Source of the PostgreSQL packages. One of: pgdg, distribution, repository.
postgresql_package_source: pgdg  # noqa: var-naming[no-role-prefix]
# A custom APT repository for PostgreSQL, such as a mirror.
postgresql_apt_repository: {}  # noqa: var-naming[no-role-prefix]
# Version of Citus. If empty, a new cluster gets the newest series in its repository, and an existing cluster keeps its series.
citus_version: ''
# Name of the Citus package.
citus_package: postgresql-{postgresql}-citus-{citus}
# A custom APT repository for Citus, such as a mirror or an air-gapped copy. If empty, repos.citusdata.com is used.
citus_apt_repository: {}
# Whether to hold the PostgreSQL and Citus packages, so that apt upgrade does not restart the servers.
citus_package_hold: true

# -- Node
# Name of the PostgreSQL instance on its machine, as shown by pg_lsclusters.
citus_instance: citus
# Address at which other nodes and the application reach this node.
citus_address: "{{ ansible_host | default(inventory_hostname) }}"
# TCP port of the node.
citus_port: 5432
# Addresses the node listens on.
citus_bind: "{{ [citus_address] if citus_ha | bool else ['127.0.0.1', citus_address] }}"
# PostgreSQL data directory.
citus_data_dir: "/var/lib/postgresql/{{ postgresql_version }}/{{ citus_instance }}"
# Additional directories that PostgreSQL may write in its systemd sandbox, for tablespaces, COPY TO or your own archive_command.
citus_writable_paths: []
# UID and GID of the system user postgres, if it does not exist yet.
citus_postgres_uid: 543
# Whether a worker belongs to the cluster. One of: present, absent.
citus_node_state: present

# -- High availability with Patroni, disabled by default. Workers also need citus_group.
# Whether Patroni runs the nodes, with standbys and automatic failover.
citus_ha: false
# With citus_ha, hosts with the same number form a primary and its standbys.
citus_group: 0
# The members of an existing etcd cluster as host:port, instead of the group citus_etcd.
citus_etcd_endpoints: []
# Name of the cluster in Patroni and etcd.
citus_patroni_scope: "{{ citus_database }}"
# TCP port of Patroni's REST API, which requires a client certificate.
citus_patroni_port: 8008
# Patroni's dynamic configuration, for all groups.
citus_patroni_config: {}

# -- Connection pooling on the coordinators, disabled by default
# Whether to run PgBouncer on the coordinators.
citus_pgbouncer: false
# TCP port of PgBouncer.
citus_pgbouncer_port: 6432
# PgBouncer's pool_mode. One of: session, transaction.
citus_pgbouncer_pool_mode: session
# Maximum number of connections from PgBouncer to PostgreSQL for each role. 0 selects citus_max_client_connections.
citus_pgbouncer_pool_size: 0
# Further settings for the section [pgbouncer].
citus_pgbouncer_config: {}

# -- Table distribution
# How to distribute each table.
citus_tables: {}
# Whether to rebalance existing shards when a worker joins.
citus_auto_rebalance: false
# Seconds that shard moves may make no progress.
citus_shard_move_timeout: 3600

# -- Backups, disabled by default
# Backups of all nodes with pgBackRest, with consistent cluster-wide restore points. If empty, backups are disabled.
citus_backup: {}

# -- Restarts
# What to do when a change needs a restart. One of: rolling, report.
citus_restart_policy: rolling

# -- Node certificates
# Directory on the controller that holds the cluster's CA, ca.crt and ca.key.
citus_ca_dir: "{{ inventory_dir | default(playbook_dir, true) | cistern.core.default_ca_dir('citus') }}"
# The CA certificate as PEM content, followed by its chain up to the root if it is an intermediate CA.
citus_ca_certificate: ''
# The private key of citus_ca_certificate as PEM content.
citus_ca_key: ''
# Passphrase of ca.key or citus_ca_key.
citus_ca_passphrase: ''
# Additional DNS names or IP addresses for the node's certificate, for clients that verify the host name.
citus_certificate_names: []
# The longest validity in days of the certificates of the nodes and etcd.
citus_certificate_days: 36500
# Unlogged tables that a planned switchover, restart, reboot or upgrade may empty without a confirmation.
citus_disposable_tables: []
