---
# The reference for the role's variables. `make docs` generates docs/reference/citus.md from it.
argument_specs:
  # With the name `main`, Ansible would validate the variables on each host before the role does, and without locations.
  provision:
    short_description: One node of a Citus cluster on an Ubuntu or Debian host (the default entry point)
    description:
      - Installs PostgreSQL and Citus, creates a dedicated database cluster, and joins it to the other nodes in the inventory.
      - The group C(citus_coordinator) has one host, or with O(citus_ha) a primary and its standbys. The group C(citus_worker) has any number of hosts.
      - Nodes authenticate to each other with mutual TLS (mTLS), using certificates from a dedicated CA instead of passwords.
    options:
      postgresql_version:
        description:
          - Major version of PostgreSQL. Validation rejects a version that O(citus_version) does not support.
          - B(On change:) needs C(cistern.core.citus_upgrade), which stops all nodes for some minutes. A routine run refuses the change.
        type: str
        default: '17'
      postgresql_package_source:
        description:
          - Source of the PostgreSQL packages. V(pgdg) uses apt.postgresql.org, V(distribution) the distribution's own archive, and V(repository) uses
            O(postgresql_apt_repository).
          - B(On change:) needs C(cistern.core.citus_upgrade). A routine run reports the difference, and uses the new source only on new nodes.
        type: str
        choices: [pgdg, distribution, repository]
        default: pgdg
      postgresql_apt_repository:
        description:
          - A custom APT repository for PostgreSQL, such as a mirror. Used with O(postgresql_package_source=repository).
          - B(On change:) needs C(cistern.core.citus_upgrade). A routine run reports the difference, and uses the new source only on new nodes.
        type: dict
        default: {}
        options: &repository
          uri:
            description: URL of the repository, as in the C(URIs) field of a deb822 source.
            type: str
          suite:
            description: Suite, usually the distribution's code name.
            type: str
          components:
            description: Components to use.
            type: list
            elements: str
          key:
            description: ASCII-armored signing key, as a path on the controller or an HTTPS URL. An HTTP URL requires C(fingerprints).
            type: str
          fingerprints:
            description:
              - Fingerprints of the primary keys that may sign the repository. Other keys in the key file are not trusted.
              - Without C(uri), this option and C(key) replace those of the vendor's repository, for example after a key rotation.
            type: list
            elements: str
      citus_version:
        description:
          - Version of Citus. If empty, a new cluster gets the newest series in its repository, and an existing cluster keeps its series.
          - A series such as V(14.4) installs its newest release, and V(14.4.1) installs exactly that release.
          - Only C(cistern.core.citus_upgrade) changes an installed version.
          - B(On change:) needs C(cistern.core.citus_upgrade).
        type: str
        default: ''
      citus_package:
        description:
          - Name of the Citus package. C({postgresql}) is replaced by the PostgreSQL major version, and C({citus}) by the Citus series.
          - B(On change:) needs C(cistern.core.citus_upgrade).
        type: str
        default: postgresql-{postgresql}-citus-{citus}
      citus_apt_repository:
        description:
          - A custom APT repository for Citus, such as a mirror or an air-gapped copy. If empty, repos.citusdata.com is used.
          - B(On change:) needs C(cistern.core.citus_upgrade). A routine run reports the difference, and uses the new source only on new nodes.
        type: dict
        default: {}
        options: *repository
      citus_package_hold:
        description:
          - Whether to hold the PostgreSQL and Citus packages, so that C(apt upgrade) does not restart the servers.
          - C(cistern.core.patch) and C(cistern.core.citus_upgrade) still upgrade them.
          - B(On change:) live.
        type: bool
        default: true
      citus_instance:
        description:
          - Name of the PostgreSQL instance on its machine, as shown by C(pg_lsclusters). It cannot be C(main), the package's default.
          - B(On change:) fixed after creation.
        type: str
        default: citus
      citus_address:
        description:
          - Address at which other nodes and the application reach this node. It is included in the node's certificate.
          - B(On change:) fixed after creation. There are two exceptions without O(citus_ha). The coordinator restarts at the new address. A worker
            does so once you have run the C(citus_update_node) statement that the refusal prints.
        type: str
        default: ansible_host
      citus_port:
        description:
          - TCP port of the node.
          - B(On change:) fixed after creation. The exceptions of O(citus_address) apply.
        type: int
        default: 5432
      citus_bind:
        description:
          - Addresses the node listens on. With O(citus_ha), the list must start with O(citus_address) and have no loopback or wildcard address.
          - B(On change:) restart.
        type: list
        elements: str
        default: citus_address, and 127.0.0.1 without citus_ha
      citus_data_dir:
        description:
          - PostgreSQL data directory.
          - B(On change:) fixed after creation. The refusal explains how to move the directory by hand.
        type: path
        default: /var/lib/postgresql/<postgresql_version>/<citus_instance>
      citus_postgres_uid:
        description:
          - UID and GID of the system user C(postgres), if it does not exist yet. A backup repository on NFS needs the same UID on all nodes.
          - B(On change:) live. It applies only to new machines. A run warns if the existing user has another UID than the one that you set.
        type: int
        default: 543
      citus_writable_paths:
        description:
          - Additional directories that PostgreSQL may write in its systemd sandbox, for tablespaces, C(COPY TO) or your own C(archive_command).
          - Create them first, with the owner C(postgres). Adding a directory needs a restart; see O(citus_restart_policy).
          - B(On change:) restart. A deleted directory stays writable until the next restart.
        type: list
        elements: path
        default: []
      citus_node_state:
        description:
          - Whether a worker belongs to the cluster. An V(absent) worker is drained, removed from the cluster and stopped.
          - With O(citus_ha), an V(absent) standby is only stopped. A group is drained and removed when all of its members are V(absent).
          - B(On change:) live. With O(citus_backup), adding or removing a worker ends with a backup and a restore point.
        type: str
        choices: [present, absent]
        default: present
      citus_ha:
        description:
          - Whether Patroni runs the nodes, with standbys and automatic failover. It needs three hosts in the group C(citus_etcd), or
            O(citus_etcd_endpoints).
          - Enabling it on a running cluster keeps the data and restarts each server once. It cannot be disabled again.
          - B(On change:) restart. A run refuses to disable it.
        type: bool
        default: false
      citus_group:
        description:
          - With O(citus_ha), hosts with the same number form a primary and its standbys. Each worker needs a positive number. Coordinators are group V(0).
          - For an existing worker, use its C(groupid) in C(pg_dist_node).
          - B(On change:) fixed after creation.
        type: int
        default: 0
      citus_etcd_endpoints:
        description:
          - The members of an existing etcd cluster as C(host:port), instead of the group C(citus_etcd).
          - That cluster must accept client certificates from the Citus CA. If it has another CA, put the CA's certificate in C(trusted/) in
            O(citus_ca_dir).
          - B(On change:) live. While the current etcd cluster works, the new list must keep one of its hosts.
        type: list
        elements: str
        default: []
      citus_patroni_scope:
        description:
          - Name of the cluster in Patroni and etcd. Clusters that share an etcd cluster need different names.
          - B(On change:) fixed after creation. It can change until O(citus_ha) is enabled.
        type: str
        default: citus_database
      citus_patroni_port:
        description:
          - TCP port of Patroni's REST API, which requires a client certificate. With monitoring or the proxy, only changes require one.
          - B(On change:) fixed after creation. It can change until O(citus_ha) is enabled.
        type: int
        default: 8008
      citus_patroni_config:
        description:
          - Patroni's L(dynamic configuration,https://patroni.readthedocs.io/en/latest/dynamic_configuration.html), for all groups.
            PostgreSQL settings belong in O(citus_config).
          - "Cistern's defaults are C(ttl: 20), C(loop_wait: 1), C(retry_timeout: 5), C(primary_start_timeout: 0), C(synchronous_mode: true),
            C(failsafe_mode: true), C(ignore_slots: [{type: logical}]) and C(postgresql: {use_pg_rewind: true})."
          - Without C(synchronous_mode), a failover can lose commits and leave distributed transactions partly committed.
            C(primary_start_timeout) then defaults to 30, and C(maximum_lag_on_failover) to Patroni's 1 MB instead of no limit.
          - B(On change:) live. A deleted key returns to its default. Disabling C(synchronous_mode) needs the database name in C(cistern_confirm).
        type: dict
        default: {}
      citus_database:
        description:
          - Name of the application's database.
          - B(On change:) fixed after creation.
        type: str
        default: app
      citus_locale:
        description:
          - Locale of O(citus_database), which determines how text is sorted and classified (C(LC_COLLATE) and C(LC_CTYPE)). It cannot be changed
            once the database exists.
          - The default sorts by code point, so C(Zoe) comes before C(adam). Any other value, such as V(en_US.UTF-8), installs the package
            C(locales-all) on all nodes.
          - B(On change:) fixed after creation.
        type: str
        default: C.UTF-8
      citus_user:
        description:
          - The PostgreSQL login role that owns the database and runs migrations. The application logs in as V(cistern-data) by default.
            Each run removes the attributes SUPERUSER, CREATEDB, CREATEROLE, REPLICATION and BYPASSRLS from it.
          - B(On change:) fixed after creation. For another login, use O(citus_users).
        type: str
        default: app
      citus_password:
        description:
          - Password of O(citus_user), from which that of V(cistern-data) is derived. It needs at least 16 characters of any kind. Keep it in Ansible Vault.
          - B(On change:) needs C(cistern.core.citus_rotate), or a confirmation.
        type: str
        required: true
      citus_client_networks:
        description:
          - Networks, in CIDR notation, from which the application may connect with TLS and its password. If empty, it cannot connect over the
            network.
          - B(On change:) live. Deleting a network needs a confirmation while clients are connected from it.
        type: list
        elements: str
        default: []
      citus_pgbouncer:
        description:
          - Whether to run PgBouncer on the coordinators. The application's C(DATABASE_URL) then uses it.
          - B(On change:) live. The proxies follow, and their clients reconnect. Before you disable it, move the clients that use its port with
            C(cistern.core.app_env).
        type: bool
        default: false
      citus_pgbouncer_port:
        description:
          - TCP port of PgBouncer.
          - B(On change:) restart. Only PgBouncer restarts, and its clients need the new port from C(cistern.core.app_env). If the cluster has proxies,
            the change is refused. Disable O(citus_pgbouncer) for one run, and then enable it with the new port.
        type: int
        default: 6432
      citus_pgbouncer_pool_mode:
        description:
          - PgBouncer's C(pool_mode). V(transaction) breaks C(LISTEN), C(SET), session locks and, before PgBouncer 1.24, prepared statements.
          - B(On change:) live.
        type: str
        choices: [session, transaction]
        default: session
      citus_pgbouncer_pool_size:
        description:
          - Maximum number of connections from PgBouncer to PostgreSQL for each role. V(0) selects O(citus_max_client_connections). All pools
            together may have 5 more.
          - B(On change:) live.
        type: int
        default: 0
      citus_pgbouncer_config:
        description:
          - Further L(settings,https://www.pgbouncer.org/config.html) for the section C([pgbouncer]). V(null) selects PgBouncer's own default.
          - "Cistern's defaults are C(max_client_conn: 10000), C(server_idle_timeout: 30), C(server_login_retry: 1),
            C(ignore_startup_parameters: extra_float_digits), and no logging of connections and statistics.
            C(max_db_connections) leaves room for Cistern's own sessions, and cannot be raised or removed.
            Transaction mode adds C(server_reset_query: RESET ALL) and C(server_reset_query_always: 1)."
          - B(On change:) live or restart, per setting. Only PgBouncer restarts. A deleted setting returns to its default.
        type: dict
        default: {}
      citus_max_client_connections:
        description:
          - Maximum number of client connections per node. About ten sessions for monitoring, backups and failover count towards it.
            A node with PgBouncer admits 20 more, so that one role can use the whole number.
          - B(On change:) restart.
        type: int
        default: 100
      citus_hba:
        description:
          - Additional C(pg_hba.conf) rules. They are written in this order, after the rules for nodes and before those for the application.
          - B(On change:) live. Open sessions continue.
        type: list
        elements: dict
        default: []
        options:
          type: {description: Connection type., type: str, choices: [local, host, hostssl], default: hostssl}
          database: {description: "Database, or V(all).", type: str, default: all}
          user: {description: "Role, or V(all).", type: str, required: true}
          address: {description: "Client network, such as V(192.0.2.0/24). Not allowed for V(local).", type: str}
          method: {description: Authentication method., type: str, choices: [scram-sha-256, cert, peer, reject], default: scram-sha-256}
          options: {description: "Authentication options, such as V(map=operators).", type: str}
      citus_users:
        description:
          - Additional database users with access to all existing and future tables of O(citus_user). See C(docs/citus/users.md).
          - Removing an entry revokes the user's login and closes its sessions, which needs a confirmation while the user is connected. The role
            remains, and every run reports it as C(CITUS_USER_UNDECLARED). Only C(state=absent) drops it.
          - B(On change:) live. A new password replaces the old one at once, and therefore needs a confirmation.
        type: list
        elements: dict
        default: []
        options:
          name: {description: "Name of the role, in lowercase letters, digits and underscores.", type: str, required: true}
          password: {description: Password of at least 16 characters. Required unless the user is absent. Keep it in Ansible Vault., type: str}
          access:
            description: V(read_only) allows C(SELECT). V(read_write) also allows C(INSERT), C(UPDATE), C(DELETE), C(TRUNCATE) and setting sequences.
            type: str
            choices: [read_only, read_write]
            default: read_only
          networks:
            description: Networks, in CIDR notation, from which the user may connect with TLS. The default is O(citus_client_networks).
            type: list
            elements: str
          state: {description: Whether the user exists., type: str, choices: [present, absent], default: present}
      citus_extensions:
        description:
          - PostgreSQL extensions to create in O(citus_database) on all nodes. Cistern never updates or drops them.
          - An extension that needs preloading must also be in C(shared_preload_libraries) in O(citus_config).
          - B(On change:) live. The extension of a deleted entry is kept, and reported as C(CITUS_EXTENSION_UNDECLARED).
        type: list
        elements: dict
        default: []
        options:
          name: {description: "Name of the extension, such as V(pg_trgm).", type: str, required: true}
          package: {description: "APT package that provides it. C({postgresql}) is replaced by the PostgreSQL major version.", type: str}
      citus_tables:
        description:
          - How to distribute each table. The keys are table names, such as C(messages) or C(schema.messages).
          - C(type) is C(distributed) (the default), C(reference) or C(local).
          - A distributed table requires its distribution C(column), and accepts C(shard_count) and C(colocate_with). C(colocate_with) is a table
            name, or a group name of your choice that several tables share.
          - A table that does not exist yet is reported. Rerun the playbook after the application's migration has created it.
          - B(On change:) live. A run refuses to redistribute a table, and prints the statement for that. The table of a deleted entry stays distributed,
            and is reported, also if the whole variable is deleted. An explicit V({}) disables that report.
        type: dict
        default: {}
      citus_disposable_tables:
        description:
          - Unlogged tables that a planned switchover, restart, reboot or upgrade may empty without a confirmation. Only O(citus_ha) needs this.
          - The names have the form of those in O(citus_tables), and may contain wildcards, as in C(cache.*). A name covers the table's partitions.
          - B(On change:) live.
        type: list
        elements: str
        default: []
      citus_auto_rebalance:
        description:
          - Whether to rebalance existing shards when a worker joins. Otherwise, the worker receives only shards of new tables.
          - B(On change:) live. Enabling it starts a rebalance if the shards are uneven.
        type: bool
        default: false
      citus_shard_move_timeout:
        description:
          - Seconds that shard moves may make no progress. After that, the moves are cancelled and the run fails.
          - B(On change:) live.
        type: int
        default: 3600
      citus_backup:
        description:
          - Backups of all nodes with pgBackRest, with consistent cluster-wide restore points. If empty, backups are disabled.
          - Set it in C(group_vars/citus). Enabling or disabling backups causes a rolling restart.
          - B(On change:) live. Setting or deleting the whole variable restarts the nodes, and C(password) is fixed for a repository. A new repository gets
            a backup and a restore point in the same run.
        type: dict
        default: {}
        options:
          repository:
            description:
              - Where backups are stored, as pgBackRest options without the C(repo1-) prefix, such as C(type), C(s3-bucket), C(s3-endpoint),
                C(s3-region), C(s3-key), C(s3-key-secret) and C(path). C(type) is V(s3), V(azure), V(gcs), V(sftp) or V(posix).
            type: dict
          password:
            description:
              - Encryption password of the repository. Backups cannot be restored without it, so keep it in Ansible Vault and in a second place.
            type: str
          ssh_key:
            description: Content of the SSH private key for an C(sftp) repository.
            type: str
            default: ''
          known_hosts:
            description: Host keys of the C(sftp) server, in C(known_hosts) format.
            type: str
            default: ''
          full:
            description: Schedule of full backups, as a systemd C(OnCalendar) expression.
            type: str
            default: weekly
          differential:
            description: Schedule of differential backups, which contain the changes since the last full backup.
            type: str
            default: daily
          restore_point:
            description: Schedule of restore points, by default every 5 minutes. The cluster can be restored only to a restore point.
            type: str
            default: '*:0/5'
          verify:
            description:
              - Schedule of test restores, in which each node restores its newest backup to a separate directory and counts the rows. If empty, they
                are disabled.
            type: str
            default: weekly
          keep:
            description: Number of backups to retain, together with the WAL written since.
            type: dict
            default: {full: 4}
            options:
              full: {description: Number of full backups., type: int}
              differential: {description: Number of differential backups., type: int}
          pause_workers:
            description:
              - Whether to also block commits of distributed transactions that started on a worker while a restore point is created. Otherwise, a
                restore may contain only part of such a transaction. Citus 14.0 and later always do this.
            type: bool
            default: true
          options:
            description: Additional pgBackRest options, such as C(process-max) and C(compress-type).
            type: dict
      citus_config:
        description:
          - PostgreSQL settings for the whole environment, in C(postgresql.conf) syntax. They override the computed defaults.
          - By default, C(shared_preload_libraries) is C(citus, pg_stat_statements) in a new cluster. In a cluster that is in use, the default
            includes C(pg_stat_statements) only if the nodes already preload it, so deleting the setting neither adds nor removes that library.
          - B(On change:) live or restart, per setting. A deleted setting returns to its default.
        type: dict
        default: {}
      citus_group_config:
        description:
          - PostgreSQL settings for a group, such as C(citus_worker). They override O(citus_config).
          - B(On change:) live or restart, per setting. A deleted setting returns to its default.
        type: dict
        default: {}
      citus_host_config:
        description:
          - PostgreSQL settings for a single host. They override O(citus_group_config).
          - B(On change:) live or restart, per setting. A deleted setting returns to its default.
        type: dict
        default: {}
      citus_restart_policy:
        description:
          - What to do when a change needs a restart. V(rolling) restarts one node at a time, workers first. V(report) only lists the pending changes.
          - B(On change:) live.
        type: str
        choices: [rolling, report]
        default: rolling
      citus_ca_dir:
        description:
          - Directory on the controller that holds the cluster's CA, C(ca.crt) and C(ca.key). A CA is created if there is none; to use your own, put
            it there before the first run. Certificates in C(trusted/) are also trusted, and C(issued/) holds externally issued node certificates.
          - Everyone who runs this inventory needs access to it. Nobody else should have access.
          - B(On change:) live. Another CA replaces the certificates of all nodes, and clients must trust it. A run refuses a directory that has no CA.
        type: path
        default: .cistern-pki/citus in the inventory directory
      citus_ca_certificate:
        description:
          - The CA certificate as PEM content, followed by its chain up to the root if it is an intermediate CA.
          - If set, no CA is created, and it replaces C(ca.crt) in O(citus_ca_dir). C(trusted/) and C(issued/) there still apply.
          - B(On change:) live. Another CA replaces the certificates of all nodes, and clients must trust it.
        type: str
        default: ''
      citus_ca_key:
        description:
          - The private key of O(citus_ca_certificate) as PEM content. Keep it in Ansible Vault. It is never written to disk.
          - Only runs that sign a certificate need it.
          - B(On change:) live.
        type: str
        default: ''
      citus_ca_passphrase:
        description:
          - Passphrase of C(ca.key) or O(citus_ca_key). Leave it empty for an unencrypted key.
          - B(On change:) live. It must match the key, which Cistern does not encrypt again.
        type: str
        default: ''
      citus_certificate_names:
        description:
          - Additional DNS names or IP addresses for the node's certificate, for clients that verify the host name.
          - B(On change:) live.
        type: list
        elements: str
        default: []
      citus_certificate_days:
        description:
          - The longest validity in days of the certificates of the nodes and etcd. None outlasts its CA, so by default they end with it.
          - A run renews a certificate once a third of its lifetime or 30 days are left. Apple's clients reject server certificates of over 825 days.
          - B(On change:) live. It applies to the next certificate that is issued. To issue them now, use C(citus_rotate_certificates).
        type: int
        default: 36500
  backup:
    short_description: Take a backup now
    description:
      - Backs up the nodes one at a time, then creates a restore point.
      - Used by C(cistern.core.citus_backup).
    options:
      cistern_target:
        description:
          - Name of the cluster's database. It is optional, because an inventory has one cluster.
          - B(Operation argument:) applies to one run.
        type: str
        default: ''
      citus_backup_full:
        description:
          - Whether to take full backups instead of differential ones.
          - B(Operation argument:) applies to one run.
        type: bool
        default: false
      citus_backup_restore_point:
        description:
          - Name of the restore point, such as V(before-migration). If empty, the name is derived from the current time.
          - B(Operation argument:) applies to one run.
        type: str
        default: ''
  restore:
    short_description: Restore the cluster to a restore point
    description:
      - Restores and verifies every node's data in a separate directory, then switches all nodes to it together. The previous data is kept.
      - Used by C(cistern.core.citus_restore).
    options:
      cistern_target:
        description:
          - Name of the cluster's database.
          - B(Operation argument:) applies to one run.
        type: str
        required: true
      citus_restore_to:
        description:
          - V(latest), the name of a restore point, or a UTC time such as V(2026-12-18 20:15), which selects the last restore point up to that time.
          - V(previous) brings back the data that the last restore replaced. If empty, the restore points are listed and nothing is restored.
          - B(Operation argument:) applies to one run.
        type: str
        default: ''
      citus_restore_backup:
        description:
          - The C(citus_backup) value of another environment, to restore from that environment's repository.
          - The restored data gets this cluster's database name, user and passwords. This cluster needs no C(citus_backup).
          - B(Operation argument:) applies to one run.
        type: dict
        default: {}
      citus_restore_replaces_source:
        description:
          - Whether this cluster replaces the source of O(citus_restore_backup) after a disaster. It then keeps the source's pg_cron jobs active,
            and its logins to other servers. Otherwise, the jobs are deactivated and the logins are removed.
          - B(Operation argument:) applies to one run.
        type: bool
        default: false
      citus_restore_source:
        description:
          - Host name of the source cluster's coordinator, or C(<scope>-group0) if it has Patroni. Needed if the repository contains several clusters.
          - B(Operation argument:) applies to one run.
        type: str
        default: ''
  rebalance:
    short_description: Rebalance the shards
    description:
      - Used by C(cistern.core.citus_rebalance). With C(--check), it only lists the planned moves.
    options:
      cistern_target:
        description:
          - Name of the cluster's database. Optional, because an inventory has one cluster.
          - B(Operation argument:) applies to one run.
        type: str
        default: ''
      citus_rebalance_stop:
        description:
          - Whether to cancel the running rebalance instead of starting one.
          - B(Operation argument:) applies to one run.
        type: bool
        default: false
      citus_rebalance_strategy:
        description:
          - Citus rebalance strategy, such as V(by_disk_size) or V(by_shard_count). If empty, the server's default is used.
          - B(Operation argument:) applies to one run.
        type: str
        default: ''
  restart:
    short_description: Restart the nodes one at a time
    description:
      - With high availability, the standbys restart first, and each primary is replaced by a switchover.
      - Used by C(cistern.core.citus_restart).
    options:
      cistern_target:
        description:
          - Name of the cluster's database, or inventory host names separated by commas.
          - B(Operation argument:) applies to one run.
        type: str
        required: true
  switchover:
    short_description: Promote a standby in place of a primary
    description:
      - Used by C(cistern.core.citus_switchover). Requires high availability.
    options:
      cistern_target:
        description:
          - The host that must stop being a primary. Nothing changes if it is a standby.
          - B(Operation argument:) applies to one run.
        type: str
        required: true
      citus_switchover_to:
        description:
          - The standby to promote. It must be the synchronous standby, which is also the default.
          - B(Operation argument:) applies to one run.
        type: str
        default: ''
  rebuild:
    short_description: Copy a standby's data from its primary again
    description:
      - Used by C(cistern.core.citus_rebuild). Requires high availability.
    options:
      cistern_target:
        description:
          - The standby's inventory host name.
          - B(Operation argument:) applies to one run.
        type: str
        required: true
  upgrade:
    short_description: Upgrade Citus and PostgreSQL
    description:
      - Upgrades the workers one at a time, then the coordinator. Each node restarts only after a test load of the new libraries. Finally, updates the
        extensions and checks that all nodes have the same versions.
      - Used by C(cistern.core.citus_upgrade). Installs O(cistern.core.citus#role:provision:citus_version) and the newest PostgreSQL minor release.
      - After a change of O(cistern.core.citus#role:provision:postgresql_version), it instead upgrades all nodes together with pg_upgrade. That needs the
        database name in C(cistern_confirm).
    options:
      citus_upgrade_link:
        description:
          - Whether a major upgrade uses hard links instead of copying the data. This needs a backup that was verified in the last 24 hours, because the
            old version cannot use its data once the new one has started.
          - B(Operation argument:) applies to one run.
        type: bool
        default: false
      citus_upgrade_rehearse:
        description:
          - Whether to end a major upgrade after its rehearsal, which installs the new packages and stops no server.
          - B(Operation argument:) applies to one run.
        type: bool
        default: false
      citus_upgrade_undo:
        description:
          - Whether to undo a major upgrade, which loses all later writes. O(cistern.core.citus#role:provision:postgresql_version) must be the previous
            version, and C(cistern_confirm) needs the database name.
          - B(Operation argument:) applies to one run.
        type: bool
        default: false
      cistern_target:
        description:
          - Name of the cluster's database.
          - B(Operation argument:) applies to one run.
        type: str
        required: true
  remove:
    short_description: Remove a worker or the whole cluster
    description:
      - Drains a worker, removes it from the cluster and stops its server. Its data is kept unless O(citus_remove_data) is true.
      - Used by C(cistern.core.citus_remove).
    options:
      cistern_target:
        description:
          - The worker's inventory host name, or the database name to remove the whole cluster.
          - With high availability, a standby, or all members of a worker group separated by commas.
          - Removing the whole cluster also requires the database name in C(cistern_confirm).
          - B(Operation argument:) applies to one run.
        type: str
        required: true
      citus_remove_data:
        description:
          - Whether to also delete the data.
          - B(Operation argument:) applies to one run.
        type: bool
        default: false
  rotate:
    short_description: Start a rotation of the application's password
    description:
      - Sets the new password on the application's unused second role. The old password remains valid.
      - Used by C(cistern.core.citus_rotate).
    options:
      cistern_target:
        description:
          - Name of the cluster's database. Set C(citus_password) to the new password first.
          - B(Operation argument:) applies to one run.
        type: str
        required: true
  rotated:
    short_description: Finish a password rotation
    description:
      - Waits for clients to switch to the new password, and then removes the old one.
      - Used by C(cistern.core.citus_rotate).
    options:
      citus_rotate_grace_seconds:
        description:
          - Grace period in seconds during which the old password is still accepted after the applications receive the new one. It is then
            revoked, even if clients still use it. If it is not set, the rotation stops while a session has the old login.
          - B(Operation argument:) applies to one run.
        type: int
  certificates:
    short_description: Renew the nodes' keys and certificates
    description:
      - Used by C(cistern.core.citus). Set the variable for a single run only.
    options:
      citus_rotate_certificates:
        description:
          - The database whose nodes get new keys and certificates in this run, even if the current ones are valid.
          - B(Operation argument:) applies to one run.
        type: str
        default: ''
