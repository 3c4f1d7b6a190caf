---
# The one reference of the role's variables; docs/reference/redis.md is generated from it (`make docs`).
argument_specs:
  main:
    short_description: One Redis instance on an Ubuntu or Debian host
    description:
      - Installs Redis, writes its configuration, and changes a running server live where the server allows it.
      - An inventory host is one instance. A second instance on the same machine is a second inventory host with the
        same C(ansible_host), its own O(redis_port) and an O(redis_instance) name.
    options:
      redis_deployment:
        description: Name of the deployment, shared by all hosts of the group that makes it up.
        type: str
        default: redis
      redis_mode:
        description: What the instances of a deployment are to each other.
        type: str
        choices: [standalone, replication, sentinel, cluster]
        default: standalone
      redis_address:
        description:
          - Address at which the other hosts and the application reach the instance, and which it announces.
          - A host name works where O(redis_bind) is given; Sentinel then resolves and announces names.
        type: str
        default: ansible_host
      redis_announce_port:
        description: Port at which others reach the instance, where it is not O(redis_port). 0 is that one.
        type: int
        default: 0
      redis_initial_primary:
        description:
          - Inventory host that is primary on the first day. Afterwards the servers know who is, and this is not looked at.
          - Empty is the first host of the deployment. A host that alone holds keys is primary in any case.
        type: str
        default: ''
      redis_instance:
        description:
          - Name of the instance, needed only when a machine runs more than one.
          - Empty uses the packaged names (C(redis-server.service), C(/etc/redis/redis.conf)); a name uses the packaged
            template unit (C(redis-server@NAME.service), C(/etc/redis/redis-NAME.conf)).
        type: str
        default: ''
      redis_port:
        description: TCP port the instance listens on.
        type: int
        default: 6379
      redis_bind:
        description: Addresses the instance listens on. The first one is where the toolkit connects.
        type: list
        elements: str
        default: 127.0.0.1, and redis_address where redis_mode is not standalone
      redis_password:
        description:
          - Password of the C(default) user, on the server and towards other instances of the deployment.
          - At least 16 characters, any of them; keep it in Ansible Vault.
        type: str
        required: true
      redis_data_dir:
        description: Folder of the snapshot and the append-only files.
        type: path
        default: /var/lib/redis, or /var/lib/redis/NAME for a named instance
      redis_log_file:
        description:
          - File the server logs to, rotated by logrotate. Empty logs to the journal.
          - For syslog, set V(syslog-enabled) in O(redis_config).
        type: str
        default: /var/log/redis/redis-server.log, or /var/log/redis/redis-server-NAME.log for a named instance
      redis_package_source:
        description:
          - Where packages come from. V(distribution) takes the host's own archive, V(redis.io) takes packages.redis.io,
            V(repository) takes O(redis_apt_repository).
        type: str
        choices: [distribution, redis.io, repository]
        default: distribution
      redis_apt_repository:
        description: An APT repository, such as a mirror or an air-gapped copy. Used with O(redis_package_source=repository).
        type: dict
        default: {}
        options:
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
      redis_version:
        description:
          - Version to pin, such as V(7.0) or V(7.0.15). Directives are checked against it before a host is contacted.
          - Empty takes what the repository offers on the first day, and leaves upgrades to the operator.
        type: str
        default: ''
      redis_package_hold:
        description: Keeps the packages from being upgraded outside of a run of this role.
        type: bool
        default: false
      redis_config:
        description:
          - Settings of the whole environment, in the server's own spelling. See
            L(the directives,https://github.com/cistern/core/blob/main/docs/reference/redis-directives.md).
        type: dict
        default: {}
      redis_group_config:
        description: Settings of a deployment, laid over O(redis_config).
        type: dict
        default: {}
      redis_host_config:
        description: Settings of a single host, laid over O(redis_group_config).
        type: dict
        default: {}
      redis_conf_template:
        description:
          - Your own template for redis.conf. Empty selects the role's template.
          - An absolute path, or a path in the C(templates) directory of the playbook or the calling role.
          - The template receives the dictionary C(settings). It is refused if it omits or changes a directive that the
            inventory or the role sets, other than the baseline.
        type: str
        default: ''
      redis_sentinel_master_name:
        description:
          - The name under which Sentinels monitor the deployment and clients look up its primary.
          - Empty means C(redis_deployment). Set it to the existing name when taking over Sentinels.
        type: str
        default: ''
      redis_sentinel_quorum:
        description: How many Sentinels must find the primary gone. 0 is the majority of them.
        type: int
        default: 0
      redis_sentinel_config:
        description:
          - Settings of the deployment's monitor, in Sentinel's own spelling, such as C(down-after-milliseconds).
          - Laid over C(down-after-milliseconds 5000), C(failover-timeout 60000), C(parallel-syncs 1).
        type: dict
        default: {}
      redis_users:
        description:
          - Users beside C(default), the same on all hosts of a deployment. They are made and changed while the server runs.
          - Write them into the group_vars of the deployment, and their passwords into the vault.
        type: list
        elements: dict
        default: []
        options:
          name:
            description: As whom an application logs in.
            type: str
            required: true
          rules:
            description: What the user may do, in the server's own spelling, such as C(~cart:* +@read +@write -@dangerous).
            type: str
            default: ''
          cache:
            description: Whether it may also do what an application needs with the key families of the cache, and with no other keys.
            type: bool
            default: false
          password:
            description: >-
              Its password, of at least 16 characters. The servers have its digest alone. With O(redis_tls_clients=certificate) it may have none.
            type: str
          former_password:
            description: >-
              Taken, too, as long as it stands here, for an application that needs days to change to the new one. C(playbooks/redis_rotate.yml)
              needs none.
            type: str
          state:
            description: V(absent) takes the user away and ends its connections.
            type: str
            choices: [present, absent]
            default: present
      redis_unattended_upgrades:
        description:
          - Whether C(unattended-upgrades) and C(needrestart) may restart Redis. Without it, an upgrade waits for an operator, as the doctor
            tells.
        type: bool
        default: false
      redis_default_user:
        description:
          - Whether the user C(default) may log in, who may do everything. Without it, applications log in as O(redis_users), replicas and
            Sentinels as users of their own with the least that they need, and the toolkit as C(cistern-admin) with O(redis_password).
          - It is not switched off while a client is logged in so.
        type: bool
        default: true
      redis_users_policy:
        description:
          - What happens to users that neither O(redis_users) nor the toolkit has. V(exact) takes them away.
        type: str
        choices: [keep, exact]
        default: keep
      redis_tls:
        description:
          - How clients and servers speak to each other. With V(both), the instances speak TLS at O(redis_tls_port) beside plain
            text. With V(required), replicas, Sentinels and the bus of a cluster speak it too, and no plain port is left.
          - A deployment that runs is brought there step by step, one a run, and clients are served all the while; the run says where
            it stands. It is taken back in the same way.
        type: str
        choices: ['off', both, required]
        default: 'off'
      redis_tls_clients:
        description:
          - What clients show that come by TLS. With V(both), a password and a certificate of the CA of the deployment, which the programs of
            its machines and the hosts of C(app) get. Who has none is served until each machine has one, and refused after the next run.
          - With V(certificate), which needs Redis 8.6, the certificate is a login, too, as the user of O(redis_users) whose name it has. One
            without a password can log in by nothing else.
        type: str
        choices: [password, both, certificate]
        default: password
      redis_tls_port:
        description: TCP port that speaks TLS; 1000 more than O(redis_port) unless you write one.
        type: int
      redis_sentinel_tls_port:
        description: TCP port of the Sentinel with O(redis_tls=required); 1000 more than O(redis_sentinel_port) unless you write one.
        type: int
      redis_ca_dir:
        description:
          - Folder on the controller with the CA of the deployment, C(ca.crt) and C(ca.key). It is made where it is missing; put your own
            there before the first run to use it. Other certificates in C(trusted/) are trusted too, and C(issued/) has those of hosts
            that somebody else has issued.
          - Keep it where all who run this inventory reach it, and nobody else. Who has a certificate of this CA can be taken for a
            server of the deployment.
          - A CA at the previous default, C(pki/redis/<deployment>), remains in use.
        type: path
        default: .cistern-pki/redis/ and redis_deployment below the folder of the inventory
      redis_ca_certificate:
        description:
          - The CA certificate as PEM content, followed by its chain up to the root if it is an intermediate CA.
          - If set, no CA is created, and it replaces C(ca.crt) in O(redis_ca_dir). C(trusted/) and C(issued/) there still apply.
        type: str
        default: ''
      redis_ca_key:
        description:
          - The private key of O(redis_ca_certificate) as PEM content. Keep it in Ansible Vault. It is never written to disk.
          - Only runs that sign a certificate need it.
        type: str
        default: ''
      redis_ca_passphrase:
        description: Passphrase of C(ca.key) or O(redis_ca_key). Empty is none.
        type: str
        default: ''
      redis_certificate_names:
        description: More names or addresses under which clients connect that verify the certificate of the instance.
        type: list
        elements: str
        default: []
      redis_certificate_days:
        description: How long a certificate is valid. A run makes a new one 30 days before it ends.
        type: int
        default: 397
      redis_sentinel_deployments:
        description:
          - Deployments that a host of the group C(redis_sentinel) watches.
          - Empty are those on its own machine; where there is none, all with O(redis_mode=sentinel).
        type: list
        elements: str
        default: []
      redis_sentinel_port:
        description: TCP port of the Sentinel.
        type: int
        default: 26379
      redis_sentinel_announce_port:
        description: Port at which others reach the Sentinel, where it is not O(redis_sentinel_port). 0 is that one.
        type: int
        default: 0
      redis_sentinel_bind:
        description: Addresses the Sentinel listens on.
        type: list
        elements: str
        default: 127.0.0.1 and redis_address
      redis_sentinel_password:
        description:
          - Password of the Sentinels, towards clients and each other; the same on all Sentinels of a deployment.
          - Without blanks and quotes, since Sentinel writes it into its file unquoted; so is O(redis_password) under
            Sentinel.
        type: str
        default: redis_password
      redis_sentinel_log_file:
        description: File the Sentinel logs to, rotated by logrotate. Empty logs to the journal.
        type: str
        default: /var/log/redis/redis-sentinel.log
      redis_sentinel_notification_script:
        description:
          - A script on the controller that Sentinel runs for each event of level warning, with its type and description.
          - Empty is none.
        type: str
        default: ''
      redis_sentinel_reconfig_script:
        description:
          - A script on the controller that Sentinel runs when a primary changes. Its arguments are the deployment, the role
            of this Sentinel, the state, and address and port of the old and the new primary.
          - Empty is none.
        type: str
        default: ''
      redis_cluster_replicas:
        description:
          - Replicas of each primary of a cluster. How many primaries there are follows from the hosts; six with 1 make three.
        type: int
        default: 1
      redis_cluster_rebalance:
        description:
          - Whether new primaries of a cluster get slots within the run that adds them, and surplus ones give theirs up. Clients
            go on working meanwhile.
        type: bool
        default: true
      redis_replace:
        description:
          - On a new host of a cluster, the host of its group whose place it takes, because that one is gone. What it served goes
            to others, and all nodes forget it. Take its line out of the inventory afterwards, and this one, too. For one that
            still runs, add the new host and take the old one away by C(playbooks/redis_remove.yml).
        type: str
        default: ''
      redis_zone:
        description:
          - Where the machine stands, such as a rack or an availability zone. Where hosts of a cluster say it, a primary and its
            replicas are in different ones.
        type: str
        default: ''
      redis_restart_policy:
        description:
          - What happens when a change needs a restart. V(rolling) restarts, V(report) lists what waits for a restart.
        type: str
        choices: [rolling, report]
        default: rolling
      redis_start_guard_timeout:
        description:
          - Seconds that a primary whose data files may be stale waits for unreachable replicas, or for a failover, before it starts.
        type: int
        default: 60
      redis_backup:
        description:
          - Backups of the deployment, by restic, from the replica that has the turn. Empty is none.
          - Write it into the group_vars of the deployment; each deployment has a repository of its own.
        type: dict
        default: {}
        options:
          repository:
            description:
              - Where they go, as restic names it, such as C(sftp:backup@vault.example.net:/srv/cache),
                C(s3:https://s3.example.net/cistern/cache), C(rest:https://user:password@vault.example.net/cache/) or a path.
            type: str
          password:
            description: Password of the repository, without which no backup can be read; keep it in Ansible Vault and elsewhere.
            type: str
          environment:
            description: What the carrier needs, as restic names it, such as C(AWS_ACCESS_KEY_ID) and C(AWS_SECRET_ACCESS_KEY).
            type: dict
            default: {}
          ssh_key:
            description: The private key for C(sftp:), as text.
            type: str
            default: ''
          known_hosts:
            description: The public keys of the server of C(sftp:), as lines of C(known_hosts).
            type: str
            default: ''
          schedule:
            description: When one is taken, as C(OnCalendar) of systemd.
            type: str
            default: hourly
          keep:
            description: How many are kept, as C(--keep-*) of restic. The one that was verified last is always kept.
            type: dict
            default: {hourly: 24, daily: 14, weekly: 8}
            options:
              last: {description: The newest ones., type: int, default: 0}
              hourly: {description: One an hour., type: int, default: 0}
              daily: {description: One a day., type: int, default: 0}
              weekly: {description: One a week., type: int, default: 0}
              monthly: {description: One a month., type: int, default: 0}
              yearly: {description: One a year., type: int, default: 0}
          verify:
            description: When the newest one is restored into a server of its own and compared, as C(OnCalendar). Empty is never.
            type: str
            default: weekly
      redis_memory_policy:
        description:
          - What happens when the instances of a machine could need more memory than it has.
        type: str
        choices: [refuse, warn]
        default: refuse
      redis_memory_headroom:
        description: Memory needed beyond C(maxmemory) for the copy while a snapshot is written and for client buffers, in percent of it.
        type: int
        default: 30
      redis_kernel:
        description:
          - Sets C(vm.overcommit_memory), C(net.core.somaxconn) and transparent huge pages, now and at boot.
          - In a container the kernel is the machine's; what differs is reported there.
        type: bool
        default: true
      redis_oom_score_adjust:
        description: The unit's C(OOMScoreAdjust), from -1000 (never killed) to 1000 (killed first). Left out in a container.
        type: int
        default: -500
  rolling_restart:
    short_description: A rolling restart of a deployment
    description:
      - Restarts its replicas one at a time, each only while all others are in line, then hands the part of the primary over,
        then restarts the former primary.
      - Used by C(playbooks/redis_restart.yml).
    options:
      redis_restart:
        description: The deployment to restart.
        type: str
        required: true
  backup:
    short_description: Backups of a deployment
    description:
      - Installs what takes and verifies the backups that C(redis_backup) declares, and takes one at once where asked.
      - Used by C(playbooks/redis_backup.yml).
    options:
      redis_backup_now:
        description: The deployment of which one is taken at once. Empty is none.
        type: str
        default: ''
  restore:
    short_description: Restore a backup into a deployment that runs
    description:
      - Loads a backup into the primary, with its replicas, after the present data was saved.
      - Used by C(playbooks/redis_restore.yml).
    options:
      redis_restore:
        description: The deployment to restore into.
        type: str
        required: true
      redis_restore_from:
        description:
          - V(latest), the id of a backup, or a time in UTC such as V(2026-11-28 20:15), which means the newest one up to it.
          - Empty lists what there is.
        type: str
        default: ''
      redis_restore_source:
        description: The deployment whose backup it is, where it is another one.
        type: str
        default: ''
      redis_restore_backup:
        description:
          - The C(redis_backup) of a deployment of another environment, whose backup it is; O(redis_restore_source) is its name
            there.
        type: dict
        default: {}
      redis_restore_families:
        description: Key families that alone are restored, divided by commas; with a hyphen in front, that are left out. Empty is all.
        type: str
        default: ''
  certificates:
    short_description: New keys and certificates of a deployment
    description:
      - Used by C(playbooks/redis.yml), for one run.
    options:
      redis_rotate_certificates:
        description: The deployment whose servers get new keys and certificates in this run, though the present ones are good.
        type: str
        default: ''
  drill:
    short_description: How long a recovery takes
    description:
      - Restores the newest backup of a deployment into another one that is there for that alone.
      - Used by C(playbooks/redis_drill.yml).
    options:
      redis_drill:
        description: The deployment to restore into; its hosts are of the group C(redis_drill).
        type: str
        required: true
      redis_drill_source:
        description: The deployment whose newest backup is restored.
        type: str
        required: true
  failover:
    short_description: A planned switchover of a deployment
    description:
      - Makes a replica the primary without losing an acknowledged write.
      - Used by C(playbooks/redis_failover.yml).
    options:
      redis_failover:
        description: The deployment to switch over.
        type: str
        required: true
      redis_failover_to:
        description: The inventory host that becomes primary. Empty is the best replica; a cluster needs to be told.
        type: str
        default: ''
  audit:
    short_description: Who may do what
    description:
      - Users, refusals and commands of each instance. Used by C(playbooks/redis_audit.yml).
    options:
      redis_audit_json:
        description: Path on the controller of a JSON document with all that was found. Empty writes none.
        type: str
        default: ''
  rotate:
    short_description: Other passwords for a deployment
    description:
      - Each server takes the passwords of the inventory beside those that it has, until clients have had the time to change.
      - Used by C(playbooks/redis_rotate.yml).
    options:
      redis_rotate:
        description: The deployment, with new passwords in the inventory.
        type: str
        required: true
  rotated:
    short_description: The end of a rotation
    description:
      - Waits for clients that may have an old password.
      - Used by C(playbooks/redis_rotate.yml).
    options:
      redis_rotate_seconds:
        description: >-
          For how long the old passwords are accepted after the applications got the new ones. Unless you write it, it ends earlier where each of
          them was restarted by C(app_env_restart), and no connection is left from before.
        type: int
        default: 300
  rebalance:
    short_description: Even out what the primaries of a cluster hold
    description:
      - Moves slots while clients work, and says how far that is.
      - Used by C(playbooks/redis_rebalance.yml).
    options:
      redis_rebalance:
        description: The deployment, a cluster.
        type: str
        required: true
      redis_rebalance_by:
        description: What is evened out.
        type: str
        choices: [slots, keys, memory]
        default: slots
      redis_rebalance_stop:
        description: Ends the run that moves slots instead. Slots that have moved stay where they are.
        type: bool
        default: false
  remove:
    short_description: Take an instance out of its deployment
    description:
      - Stops the instance and its Sentinel, and makes the remaining Sentinels forget both. A cluster is emptied of it first.
      - Used by C(playbooks/redis_remove.yml).
    options:
      redis_remove:
        description:
          - The inventory host to remove, or a whole deployment. It confirms what is removed; there is no default.
        type: str
        required: true
      redis_remove_data:
        description: Whether its data is deleted too.
        type: bool
        default: false
