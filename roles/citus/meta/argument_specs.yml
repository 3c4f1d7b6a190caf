---
# The one reference of the role's variables; docs/reference/citus.md is generated from it (`make docs`).
argument_specs:
  main:
    short_description: One node of a Citus cluster on an Ubuntu or Debian host
    description:
      - Installs PostgreSQL and Citus, makes a database cluster of its own, and joins it to the nodes of the inventory.
      - The group C(citus_coordinator) has one host, the group C(citus_worker) any number. Nodes talk to each other over TLS
        with certificates of a CA of their own, and without passwords.
    options:
      postgresql_version:
        description: Major version of PostgreSQL. The check knows which versions a Citus takes.
        type: str
        default: '17'
      postgresql_package_source:
        description:
          - Where PostgreSQL comes from. V(pgdg) takes apt.postgresql.org, V(distribution) the host's own archive,
            V(repository) takes O(postgresql_apt_repository).
        type: str
        choices: [pgdg, distribution, repository]
        default: pgdg
      postgresql_apt_repository:
        description: An APT repository of PostgreSQL, such as a mirror. Used with O(postgresql_package_source=repository).
        type: dict
        default: {}
        options: &repository
          uri:
            description: Address of the repository, as in the C(URIs) field of a deb822 source.
            type: str
          suite:
            description: Suite, usually the distribution's code name.
            type: str
          components:
            description: Components to use.
            type: list
            elements: str
          key:
            description: Signing key, a file on the controller or an https address.
            type: str
      citus_version:
        description:
          - Version of Citus. A series such as V(13.2) takes its newest release on the first day, V(13.2.1) exactly that one.
          - An installed version is changed by C(playbooks/citus_upgrade.yml) alone.
        type: str
        default: '13.2'
      citus_package:
        description: Name of the package, where C({postgresql}) and C({citus}) stand for the major version and the series.
        type: str
        default: postgresql-{postgresql}-citus-{citus}
      citus_apt_repository:
        description: An APT repository of Citus, such as a mirror or an air-gapped copy. Empty is repos.citusdata.com.
        type: dict
        default: {}
        options: *repository
      citus_package_hold:
        description:
          - Keeps PostgreSQL and Citus from being upgraded outside of C(playbooks/citus_upgrade.yml), and C(needrestart) from restarting
            a node after the upgrade of a library.
        type: bool
        default: true
      citus_cluster:
        description: Name of the database cluster, as in C(pg_lsclusters). Another one than the package's own, C(main).
        type: str
        default: citus
      citus_address:
        description: Address at which nodes and the application reach this one. It stands in its certificate.
        type: str
        default: ansible_host
      citus_port:
        description: TCP port of the node.
        type: int
        default: 5432
      citus_bind:
        description: Addresses the node listens on.
        type: list
        elements: str
        default: 127.0.0.1 and citus_address
      citus_data_dir:
        description: Folder of the data.
        type: path
        default: /var/lib/postgresql, then postgresql_version and citus_cluster
      citus_node_state:
        description:
          - Whether a worker belongs to the cluster. One that is V(absent) is drained, removed, and its server stopped.
        type: str
        choices: [present, absent]
        default: present
      citus_database:
        description: The database.
        type: str
        default: chat
      citus_role:
        description: The role of the application. It owns the database.
        type: str
        default: chat_app
      citus_password:
        description: Password of the application's role. At least 16 characters, any of them; keep it in Ansible Vault.
        type: str
        required: true
      citus_clients:
        description: Networks from which the application connects, over TLS with its password. None may without one.
        type: list
        elements: str
        default: []
      citus_client_connections:
        description: Connections that the application may open to one node.
        type: int
        default: 100
      citus_hba:
        description:
          - More rules of C(pg_hba.conf), after those of the nodes and before those of the application, in this order.
        type: list
        elements: dict
        default: []
        options:
          type: {description: Kind of connection., type: str, choices: [local, host, hostssl], default: hostssl}
          database: {description: "Database, or V(all).", type: str, default: all}
          user: {description: "Role, or V(all).", type: str, required: true}
          address: {description: "Network, such as V(192.0.2.0/24). Not for V(local).", type: str}
          method: {description: Method., type: str, choices: [scram-sha-256, cert, peer, reject], default: scram-sha-256}
          options: {description: "Options of the method, such as V(map=operators).", type: str}
      citus_tables:
        description:
          - What becomes of each table, by its name, such as C(messages) or C(schema.messages).
          - C(type) is C(distributed), which is meant where none is written, C(reference) or C(local).
          - A distributed one has the C(column) that its rows are distributed by, and may have a C(shard_count) and
            C(colocate_with), the name of a table or a word of your own that several tables have in common.
          - One that does not exist yet is reported; the run after the application's migration takes it up.
        type: dict
        default: {}
      citus_rebalance:
        description: Whether shards are moved to a worker that joins. Otherwise it gets those of new tables only.
        type: bool
        default: false
      citus_move_seconds:
        description: How long a run waits for moves of shards before it stops them and says so.
        type: int
        default: 3600
      citus_backup:
        description:
          - Backups of all nodes by pgBackRest, to one moment of the cluster. Empty is none.
          - Write it into C(group_vars/citus). A first one, or none any more, restarts the nodes one after the other.
        type: dict
        default: {}
        options:
          repository:
            description:
              - Where they go, by the options of pgBackRest without C(repo1-) in front, such as C(type), C(s3-bucket),
                C(s3-endpoint), C(s3-region), C(s3-key), C(s3-key-secret), C(path). V(type) is V(s3), V(azure), V(gcs), V(sftp) or V(posix).
            type: dict
          password:
            description: Password of the repository, without which no backup can be read; keep it in Ansible Vault and elsewhere.
            type: str
          ssh_key:
            description: The private key for C(sftp), as text.
            type: str
            default: ''
          known_hosts:
            description: The public keys of the server of C(sftp), as lines of C(known_hosts).
            type: str
            default: ''
          full:
            description: When a full backup is taken, as C(OnCalendar) of systemd.
            type: str
            default: weekly
          differential:
            description: When what has changed since the last full one is taken.
            type: str
            default: daily
          restore_point:
            description: When all nodes get a moment in common, which they can be restored to.
            type: str
            default: hourly
          verify:
            description: When each node restores its newest backup beside its data, and counts it. Empty is never.
            type: str
            default: weekly
          keep:
            description: How many are kept, with the WAL that leads on from them.
            type: dict
            default: {full: 4}
            options:
              full: {description: Full backups., type: int}
              differential: {description: Differential ones., type: int}
          pause_workers:
            description:
              - Whether transactions that were begun at a worker wait while a restore point is made, too. Without it, one of them may
                lie half on either side of the point. Citus 14.0 has them wait by itself.
            type: bool
            default: false
          options:
            description: More options of pgBackRest, such as C(process-max) and C(compress-type).
            type: dict
      citus_config:
        description: Settings of the whole environment, in PostgreSQL's own spelling, laid over the baseline.
        type: dict
        default: {}
      citus_group_config:
        description: Settings of a group, such as C(citus_worker), laid over O(citus_config).
        type: dict
        default: {}
      citus_host_config:
        description: Settings of a single host, laid over O(citus_group_config).
        type: dict
        default: {}
      citus_restart_policy:
        description:
          - What happens when a change needs a restart. V(rolling) restarts, the workers first and one at a time,
            V(report) lists what waits for a restart.
        type: str
        choices: [rolling, report]
        default: rolling
      citus_ca_dir:
        description:
          - Folder on the controller with the CA of the nodes, C(ca.crt) and C(ca.key). It is made where it is missing; put
            your own there before the first run to use it. Other certificates in C(trusted/) are trusted too, and C(issued/) has
            those of nodes that somebody else has issued.
          - Keep it where all who run this inventory reach it, and nobody else.
          - A CA at the previous default, C(pki/citus), remains in use.
        type: path
        default: .cistern-pki/citus below the folder of the inventory
      citus_ca_certificate:
        description:
          - The CA certificate as PEM content, followed by its chain up to the root if it is an intermediate CA.
          - If set, no CA is created, and it replaces C(ca.crt) in O(citus_ca_dir). C(trusted/) and C(issued/) there still apply.
        type: str
        default: ''
      citus_ca_key:
        description:
          - The private key of O(citus_ca_certificate) as PEM content. Keep it in Ansible Vault. It is never written to disk.
          - Only runs that sign a certificate need it.
        type: str
        default: ''
      citus_ca_passphrase:
        description: Passphrase of C(ca.key) or O(citus_ca_key). Empty is none.
        type: str
        default: ''
      citus_certificate_names:
        description: More names or addresses of a node, under which clients that verify its certificate connect.
        type: list
        elements: str
        default: []
      citus_certificate_days:
        description: How long a node's certificate is valid. A run makes a new one 30 days before it ends.
        type: int
        default: 397
  backup_now:
    short_description: A backup at once
    description:
      - Backs up every node, one after the other, and makes a restore point.
      - Used by C(playbooks/citus_backup.yml).
    options:
      citus_backup_now:
        description: The database of the cluster. It confirms what is backed up; there is no default.
        type: str
        required: true
      citus_backup_full:
        description: Whether the backups are full ones.
        type: bool
        default: false
      citus_backup_point:
        description: Name of the restore point, such as V(before-migration). Empty is one with the time.
        type: str
        default: ''
  restore:
    short_description: Restore the cluster to one moment
    description:
      - Restores every node beside its data, counts it there, and then has all of them go on with it at once. The data of before stays.
      - Used by C(playbooks/citus_restore.yml).
    options:
      citus_restore:
        description: The database of the cluster. It confirms what is restored; there is no default.
        type: str
        required: true
      citus_restore_to:
        description:
          - V(latest), the name of a restore point, or a time in UTC such as V(2026-12-18 20:15), which means the last one up to it.
          - V(former) brings back the data that the last restore has replaced. Empty lists what there is.
        type: str
        default: ''
      citus_restore_backup:
        description: The C(citus_backup) of another environment, whose backup it is.
        type: dict
        default: {}
      citus_restore_source:
        description: The coordinator there, where the repository has several clusters.
        type: str
        default: ''
  rebalance:
    short_description: Move shards until they are even
    description:
      - Used by C(playbooks/citus_rebalance.yml). With C(--check) it tells the moves and makes none.
    options:
      citus_rebalance_stop:
        description: Ends the moves that are under way instead.
        type: bool
        default: false
      citus_rebalance_strategy:
        description: Strategy of the server, such as V(by_disk_size) or V(by_shard_count). Empty is its default.
        type: str
        default: ''
  upgrade:
    short_description: Bring PostgreSQL and Citus to another version together
    description:
      - Workers first, one at a time, then the coordinator; each is restarted only after the new libraries were loaded for
        a try. Then the extensions of all nodes, and at the end their versions are compared.
      - Used by C(playbooks/citus_upgrade.yml). The version is O(cistern.core.citus#role:main:citus_version); of PostgreSQL the newest minor is taken.
    options:
      citus_upgrade:
        description: The database whose cluster is upgraded. It confirms what is upgraded; there is no default.
        type: str
        required: true
  remove:
    short_description: Take a worker out of the cluster, or the whole cluster away
    description:
      - Empties a worker, removes it, and stops its server. Its data stays unless O(citus_remove_data) is true.
      - Used by C(playbooks/citus_remove.yml).
    options:
      citus_remove:
        description:
          - The inventory host of the worker, or the database, which is the whole cluster. It confirms what is removed; there
            is no default.
        type: str
        required: true
      citus_remove_data:
        description: Whether the data is deleted too.
        type: bool
        default: false
  rotate:
    short_description: Another password for the application
    description:
      - A second role of the application gets it, beside the one that has the old one.
      - Used by C(playbooks/citus_rotate.yml).
    options:
      citus_rotate:
        description: The database of the cluster, whose C(citus_password) is the new one. It confirms what is changed; there is no default.
        type: str
        required: true
  rotated:
    short_description: The end of a rotation
    description:
      - Waits for clients that have the old password.
      - Used by C(playbooks/citus_rotate.yml).
    options:
      citus_rotate_seconds:
        description: >-
          For how long the old password is accepted after the applications got the new one. Unless you write it, it ends earlier where each of
          them was restarted by C(app_env_restart), and nobody comes with the old one any more.
        type: int
        default: 300
  certificates:
    short_description: New keys and certificates of the nodes
    description:
      - Used by C(playbooks/citus.yml), for one run.
    options:
      citus_rotate_certificates:
        description: Whether each node gets a new key and certificate in this run, though the present ones are good.
        type: bool
        default: false
