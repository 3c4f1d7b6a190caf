---
# The reference for the role's variables. `make docs` generates docs/reference/redis.md from it.
argument_specs:
  # With the name `main`, Ansible would validate the variables on each host before the role does, and without locations.
  provision:
    short_description: Install and configure Redis on Ubuntu or Debian (the default entry point)
    description:
      - Installs Redis and writes its configuration. Changes are applied to a running server without a restart where possible.
      - An inventory host is one instance. A second instance on the same machine is a second inventory host with the
        same C(ansible_host), its own O(redis_port) and a O(redis_instance) name.
    options:
      redis_deployment:
        description:
          - Name of the deployment. Instances with the same name form one deployment.
          - B(On change:) fixed after creation. To use another name, create a new deployment and restore a backup into it.
        type: str
        default: redis
      redis_mode:
        description:
          - Topology of the deployment. V(standalone) has independent instances, V(replication) has a primary and replicas,
            V(sentinel) adds automatic failover for high availability, and V(cluster) is a sharded Redis Cluster.
          - B(On change:) fixed after creation. The exceptions are live, and lead from V(standalone) to V(replication) or V(sentinel), and from
            V(replication) to V(sentinel).
        type: str
        choices: [standalone, replication, sentinel, cluster]
        default: standalone
      redis_address:
        description:
          - Address that the instance announces, and that other hosts and applications connect to.
          - If it is unset and C(ansible_host) is a DNS name, members use the IP address that the controller resolves.
            If it is set to a DNS name, they announce that name, except in a cluster.
          - B(On change:) live. Clients must then use the new address, and Redis 6.0 restarts. It is refused for a primary with Sentinel or TLS
            replicas (switch over first), and for a running cluster node (stop it first).
        type: str
        default: ansible_host
      redis_announce_port:
        description:
          - Port that other hosts connect to, if it differs from O(redis_port), as with NAT. 0 means O(redis_port).
          - B(On change:) live. It is refused for a primary under Sentinel (switch over first).
        type: int
        default: 0
      redis_initial_primary:
        description:
          - Inventory host that becomes the primary when the deployment is created. Later runs keep the current primary.
          - Empty means the first host of the deployment. If only one host has data, that host becomes the primary instead.
          - B(On change:) live. It has no effect once the deployment has a primary.
        type: str
        default: ''
      redis_external_primary:
        description:
          - A Redis outside the inventory that the deployment replicates, read-only, until C(cistern.core.redis_promote) runs. Not for cluster mode.
          - After the promotion, runs report that they ignore it. It applies again once another site's promotion has retired the deployment.
          - B(On change:) live. Setting it on a deployment with data needs a confirmation. Deleting it is refused until C(cistern.core.redis_promote)
            has run.
        type: dict
        default: {}
        options:
          host:
            description: Its IP address or DNS name.
            type: str
          port:
            description: Its port.
            type: int
            default: 6379
          user:
            description: The ACL user to log in as. Empty means C(default).
            type: str
            default: ''
          password:
            description: The password of that user, if it has one.
            type: str
            default: ''
          ca_certificate:
            description: The CA of its certificate, as PEM text. Enables TLS on the link, and requires O(redis_tls=required).
            type: str
            default: ''
      redis_instance:
        description:
          - Name of the instance, needed only when a machine runs more than one.
          - Empty uses the packaged names (C(redis-server.service), C(/etc/redis/redis.conf)); a name uses the packaged
            template unit (C(redis-server@NAME.service), C(/etc/redis/redis-NAME.conf)).
          - B(On change:) fixed after creation. To use another name, add a new host and remove the old one with C(cistern.core.redis_remove).
        type: str
        default: ''
      redis_port:
        description:
          - TCP port the instance listens on.
          - B(On change:) live. It needs a confirmation while clients are connected, and Redis 6.0 restarts.
            It is refused for a primary with Sentinel, a proxy or TLS
            replicas (switch over first), and for a running cluster node (stop it first).
        type: int
        default: 6379
      redis_bind:
        description:
          - Addresses the instance listens on. Cistern connects to the first one. A string is split at spaces and commas.
          - B(On change:) live. A run refuses a list without the address of a member, and a deletion that would close an address.
            Redis 6.0 restarts.
        type: list
        elements: str
        default: 127.0.0.1, and redis_address unless redis_mode is standalone
      redis_password:
        description:
          - Password of the C(default) user. Replicas also use it to authenticate to the primary.
          - At least 16 characters, without line breaks. Keep it in Ansible Vault.
          - B(On change:) needs C(cistern.core.redis_rotate), or a confirmation. Deleting it is
            refused. A machine that is down during the change rejoins only after the next run.
        type: str
        required: true
      redis_data_dir:
        description:
          - Directory of the RDB snapshot and the append-only files.
          - B(On change:) fixed after creation. The exceptions are a server without data, which restarts, and a stopped server whose files you have
            moved.
        type: path
        default: /var/lib/redis, or /var/lib/redis/NAME for a named instance; redis_flavor replaces redis
      redis_log_file:
        description:
          - File the server logs to, rotated by logrotate. Empty logs to the journal.
          - The redis user becomes the owner of the file's directory, so a shared directory such as C(/var/log) is refused.
          - For syslog, set V(syslog-enabled) in O(redis_config).
          - B(On change:) restart. The previous log files are kept.
        type: str
        default: /var/log/redis/redis-server.log, or /var/log/redis/redis-server-NAME.log for a named instance; redis_flavor replaces redis
      redis_flavor:
        description:
          - The server to install. With V(valkey), the packages, units, user and default paths have C(valkey) in place of C(redis).
          - A machine has one flavor, and a change on a machine that has a server is refused. To migrate, see
            C(docs/redis/valkey.md).
          - B(On change:) fixed after creation.
        type: str
        choices: [redis, valkey]
        default: redis
      redis_package_source:
        description:
          - Source of the Redis packages. V(distribution) uses the distribution's archive, V(redis.io) uses packages.redis.io,
            and V(repository) uses O(redis_apt_repository).
          - B(On change:) live. The APT source changes, and the installed packages stay until O(redis_version) requires others.
        type: str
        choices: [distribution, redis.io, repository]
        default: distribution
      redis_apt_repository:
        description:
          - An APT repository, such as a mirror or an air-gapped copy. Used with O(redis_package_source=repository). All instances of a
            machine need the same value.
          - B(On change:) live. The APT source changes, and the installed packages stay until O(redis_version) requires others.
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
            description: ASCII-armored signing key, as a file on the controller or an HTTPS URL. An HTTP URL requires C(fingerprints).
            type: str
          fingerprints:
            description:
              - Fingerprints of the primary keys that may sign the repository. Other keys in the key file are not trusted.
              - Without C(uri), this option and C(key) replace those of the vendor's repository, for example after a key rotation.
            type: list
            elements: str
      redis_version:
        description:
          - Version to pin, such as V(7.0) or V(7.0.15). Directives are checked against it before a host is contacted.
          - Empty installs the version that the repository offers. Only patching updates it.
          - B(On change:) restart. A downgrade is refused. Pinning the installed version, or deleting the variable, is live.
        type: str
        default: ''
      redis_package_hold:
        description:
          - Whether to put the packages on hold, so that C(apt upgrade) does not restart the servers. This role and C(cistern.core.patch) still
            upgrade them. The default is true, unless O(redis_unattended_upgrades) is.
          - B(On change:) live.
        type: bool
      redis_packaged_modules:
        description:
          - Whether to load the Redis modules in the server's package. The packages of packages.redis.io contain JSON, Search,
            Bloom and TimeSeries from 8.0.
          - C(loadmodule) in O(redis_config) adds modules, and replaces a packaged module with the same file name.
          - B(On change:) restart. Unloading modules from a server with keys needs the deployment's name in C(cistern_confirm). Nothing changes if the
            package has no modules.
        type: bool
        default: true
      redis_config:
        description:
          - redis.conf settings for the whole environment, as a dictionary of directives. See
            C(docs/reference/redis-directives.md).
          - B(On change:) live or restart, per setting. A deleted directive returns to its default. A change that endangers data needs the
            deployment's name in C(cistern_confirm).
        type: dict
        default: {}
      redis_group_config:
        description:
          - redis.conf settings for one deployment. They override O(redis_config).
          - B(On change:) live or restart, per setting. A deleted directive returns to its default. A change that endangers data needs the
            deployment's name in C(cistern_confirm).
        type: dict
        default: {}
      redis_host_config:
        description:
          - redis.conf settings for one host. They override O(redis_group_config).
          - B(On change:) live or restart, per setting. A deleted directive returns to its default. A change that endangers data needs the
            deployment's name in C(cistern_confirm).
        type: dict
        default: {}
      redis_conf_template:
        description:
          - Your own template for redis.conf. Empty selects the role's template.
          - An absolute path, or a path in the C(templates) directory of the playbook or the calling role.
          - The template receives the dictionary C(settings). It is refused if it omits or changes a directive that the
            inventory or the role sets, other than the baseline.
          - B(On change:) live or restart, per setting. A template that gives the same settings changes nothing.
        type: str
        default: ''
      redis_sentinel_master_name:
        description:
          - The name under which Sentinels monitor the deployment and clients look up its primary.
          - Empty means C(redis_deployment). Set it to the existing name when taking over Sentinels.
          - B(On change:) fixed after creation. To change it anyway, first run C(SENTINEL REMOVE) with the previous name on every Sentinel.
        type: str
        default: ''
      redis_sentinel_quorum:
        description:
          - Number of Sentinels that must agree that the primary is down. 0 means a majority.
          - B(On change:) live.
        type: int
        default: 0
      redis_sentinel_config:
        description:
          - Sentinel settings for the deployment's monitor, in sentinel.conf syntax, such as C(down-after-milliseconds).
          - They override the defaults C(down-after-milliseconds 5000), C(failover-timeout 60000) and C(parallel-syncs 1).
          - B(On change:) live. A deleted setting returns to its default.
        type: dict
        default: {}
      redis_users:
        description:
          - ACL users in addition to C(default). They must be the same on all hosts of a deployment, and changes need no restart.
          - Define them in the deployment's group_vars, and keep their passwords in Ansible Vault.
          - To remove a user that Cistern did not create, set C(state=absent) or O(redis_users_policy=exact).
          - B(On change:) live. Deleting an entry removes its user, which needs a confirmation while it has connections. A new password needs
            C(cistern.core.redis_rotate), C(previous_password) or a confirmation.
        type: list
        elements: dict
        default: []
        options:
          name:
            description: User name.
            type: str
            required: true
          rules:
            description: >-
              Permissions in ACL syntax, such as C(~cart:* +@read +@write -@dangerous -@scripting). A user without C(rules) and
              C(cache) can use all keys for caches, locks, Pub/Sub and job queues, but cannot administer the server.
            type: str
            default: ''
          channels:
            description: >-
              Allows Pub/Sub on only these channel patterns, such as C(chat:*). C(PSUBSCRIBE) needs its exact pattern in the
              list. Requires Redis 6.2.
            type: list
            elements: str
            default: []
          cache:
            description: Whether to also grant the commands that a cache client needs, restricted to the cache key families.
            type: bool
            default: false
          password:
            description: >-
              Password of at least 16 characters. Servers store only its hash. Optional with O(redis_tls_clients=certificate).
            type: str
          previous_password:
            description: >-
              A previous password that is also accepted while it is set, for applications that need days to switch.
              C(cistern.core.redis_rotate) does not need it.
            type: str
          state:
            description: V(absent) removes the user and closes its connections.
            type: str
            choices: [present, absent]
            default: present
      redis_unattended_upgrades:
        description:
          - Whether C(unattended-upgrades) may upgrade and restart Redis. If false, upgrades are manual, and
            C(cistern.core.doctor) reports pending ones.
          - B(On change:) live.
        type: bool
        default: false
      redis_default_user:
        description:
          - Whether to enable the C(default) user, which has all permissions. If false, applications connect as O(redis_users), replicas and
            Sentinels use dedicated least-privilege users, and Cistern connects as C(cistern-admin) with O(redis_password).
          - The role refuses to disable it while a client is connected as C(default).
          - B(On change:) live. Enabling the user again takes two runs. The second one removes the users that replaced it.
        type: bool
        default: true
      redis_users_policy:
        description:
          - What to do with ACL users that are neither in O(redis_users) nor Cistern's own. V(keep) reports the enabled ones in every run,
            and V(exact) removes them.
          - A Sentinel's own users are removed if all of its deployments have V(exact).
          - B(On change:) live. V(exact) removes the undeclared users, which needs a confirmation while they have connections.
        type: str
        choices: [keep, exact]
        default: keep
      redis_tls:
        description:
          - TLS mode. With V(both), the instances accept TLS on O(redis_tls_port) in addition to plaintext. With V(required),
            replication, Sentinels and the cluster bus also use TLS, and the plain port is closed.
          - A running deployment moves to the new mode without downtime, one step per run. Each run reports whether another is
            needed. Disabling TLS works the same way. In a Cluster, new connections can fail for a few seconds while the bus switches.
          - B(On change:) live. It takes up to three runs, and a port closes only after its clients have left. Sentinels and cluster nodes restart one
            at a time.
        type: str
        choices: ['off', both, required]
        default: 'off'
      redis_tls_clients:
        description:
          - How TLS clients authenticate. V(password) requires only a password.
          - V(mtls) is mutual TLS (mTLS). It requires a password and a client certificate from the deployment's CA. Cistern issues these to
            its local services and to the group C(app). Certificates are optional until every machine has one, and mandatory after the next run.
          - V(certificate) is mTLS in which the certificate also authenticates the user of O(redis_users) in its common name. It requires
            Redis 8.6. A user without a password can then authenticate only by certificate.
          - B(On change:) live. Clients need their certificates before these become mandatory. The Sentinels restart one at a time.
        type: str
        choices: [password, mtls, certificate]
        default: password
      redis_tls_port:
        description:
          - TCP port for TLS. The default is O(redis_port) plus 1000.
          - B(On change:) live. It needs a confirmation while clients are connected.
            With O(redis_tls=required), it is refused for a primary with replicas or a proxy
            (switch over first).
        type: int
      redis_sentinel_tls_port:
        description:
          - TCP port of the Sentinel with O(redis_tls=required). The default is O(redis_sentinel_port) plus 1000.
          - B(On change:) fixed after creation. To change it anyway, stop one Sentinel, change the port of its host and run the playbook.
        type: int
      redis_ca_dir:
        description:
          - Directory on the controller with the deployment's CA, C(ca.crt) and C(ca.key). A CA is created if there is none; to use your own,
            put it there before the first run. C(trusted/) contains additional trusted CAs, and C(issued/) contains externally issued
            host certificates.
          - Make it accessible to all operators of this inventory and to no one else. Any holder of a certificate from this CA can
            impersonate a server of the deployment.
          - B(On change:) live. A run refuses a CA that did not sign the hosts' certificates, unless the previous CA is in C(trusted/).
        type: path
        default: .cistern-pki/redis/ followed by redis_deployment, in the inventory directory
      redis_ca_certificate:
        description:
          - The CA certificate as PEM content, followed by its chain up to the root if it is an intermediate CA.
          - If set, no CA is created, and it replaces C(ca.crt) in O(redis_ca_dir). C(trusted/) and C(issued/) there still apply.
          - B(On change:) live. A run refuses a CA that did not sign the hosts' certificates, unless the previous CA is in C(trusted/).
        type: str
        default: ''
      redis_ca_key:
        description:
          - The private key of O(redis_ca_certificate) as PEM content. Keep it in Ansible Vault. It is never written to disk.
          - Only runs that sign a certificate need it.
          - B(On change:) live.
        type: str
        default: ''
      redis_ca_passphrase:
        description:
          - Passphrase of C(ca.key) or O(redis_ca_key). Empty if the key has none.
          - B(On change:) live.
        type: str
        default: ''
      redis_certificate_names:
        description:
          - Additional host names and IP addresses (subject alternative names) for the instance's certificate.
          - B(On change:) live. A new name renews the certificate. Redis reloads it, and Sentinels with TLS restart one at a time.
        type: list
        elements: str
        default: []
      redis_certificate_days:
        description:
          - The longest validity in days of the certificates of servers, proxies and applications. None outlasts its CA, so by default they end with it.
          - A run renews a certificate once a third of its lifetime or 30 days are left. Apple's clients reject server certificates of over 825 days.
          - B(On change:) live. It applies to the next certificate that is issued. To issue them now, use C(redis_rotate_certificates).
        type: int
        default: 36500
      redis_sentinel_deployments:
        description:
          - Deployments that a host of the group C(redis_sentinel) monitors.
          - Empty means the deployments on its own machine or, if there are none, all deployments with O(redis_mode=sentinel).
          - B(On change:) live. The Sentinel adds and removes monitors.
        type: list
        elements: str
        default: []
      redis_sentinel_port:
        description:
          - TCP port of the Sentinel.
          - B(On change:) live. The Sentinels restart one at a time, and their clients must then use the new port.
        type: int
        default: 26379
      redis_sentinel_announce_port:
        description:
          - Port that other hosts connect to, if it differs from O(redis_sentinel_port). 0 means O(redis_sentinel_port).
          - B(On change:) live.
        type: int
        default: 0
      redis_sentinel_bind:
        description:
          - Addresses the Sentinel listens on.
          - B(On change:) live. The Sentinels restart one at a time. A run refuses a list without the Sentinel's address, and a deletion
            that would close an address.
        type: list
        elements: str
        default: 127.0.0.1 and redis_address
      redis_sentinel_password:
        description:
          - Password that the Sentinels require from clients. From Redis 6.2, it allows only discovery. It must be the same on all
            Sentinels of a deployment.
          - It must not contain spaces or quotes, because Sentinel saves it unquoted. The same applies to O(redis_password) in
            Sentinel mode.
          - B(On change:) needs C(cistern.core.redis_rotate), or a confirmation.
        type: str
        default: redis_password
      redis_sentinel_anonymous_discovery:
        description:
          - Whether clients discover the servers without a Sentinel password. Sentinel then rejects C(AUTH) without a user name, and
            O(redis_sentinel_password) is unused. Requires Redis 6.2.
          - B(On change:) needs the confirmation of the deployment, because clients must add or remove the password. The Sentinels restart one at a time.
        type: bool
        default: false
      redis_sentinel_admin_password:
        description:
          - Password of the Sentinels' user C(cistern-admin), with which Cistern and the Sentinels log in. It must differ from all
            other passwords, and must not contain spaces or quotes.
          - Empty derives it from the O(redis_password) of all deployments that share the Sentinels.
          - B(On change:) live.
        type: str
        default: ''
      redis_sentinel_log_file:
        description:
          - File the Sentinel logs to, rotated by logrotate. Empty logs to the journal.
          - B(On change:) live. The Sentinels restart one at a time. The previous log files are kept.
        type: str
        default: /var/log/redis/redis-sentinel.log; redis_flavor replaces redis
      redis_sentinel_notification_script:
        description:
          - Path on the controller of a script that is installed as Sentinel's C(notification-script). Sentinel runs it for each
            warning-level event, with the event's type and description. Empty disables it.
          - B(On change:) live. The Sentinels restart one at a time when the variable is set or deleted.
        type: str
        default: ''
      redis_sentinel_reconfig_script:
        description:
          - Path on the controller of a script that is installed as Sentinel's C(client-reconfig-script). Empty disables it.
          - Sentinel runs it after a failover. Its arguments are the master name, the role of this Sentinel, the state, and the
            address and port of the old and the new primary.
          - B(On change:) live. The Sentinels restart one at a time when the variable is set or deleted.
        type: str
        default: ''
      redis_cluster_replicas:
        description:
          - Number of replicas per primary in a cluster. It determines the number of primaries; six hosts with V(1) give three.
          - B(On change:) live. Nodes change between primary and replica, and slots move. With O(redis_auto_rebalance=false), the existing shards
            stay.
        type: int
        default: 1
      redis_auto_rebalance:
        description:
          - Whether a run automatically moves slots to new primaries and away from surplus ones. The cluster stays available meanwhile.
          - B(On change:) live. Enabling it moves slots if there are empty or surplus primaries.
        type: bool
        default: true
      redis_cluster_replaces:
        description:
          - Set this on a new cluster host to the name of the lost host that it replaces. The lost host's slots are reassigned, and
            all nodes forget it. Afterwards remove the lost host and this variable from the inventory.
          - To replace a host that is still running, add the new host and remove the old one with C(cistern.core.redis_remove).
          - B(On change:) live. Replacing a shard that has no surviving copy needs the deployment's name in C(cistern_confirm).
        type: str
        default: ''
      redis_zone:
        description:
          - Failure domain of the machine, such as a rack or an availability zone. A cluster places a primary and its replicas in
            different zones.
          - B(On change:) live. In a cluster, a replica may move to another primary and resynchronize.
        type: str
        default: ''
      redis_restart_policy:
        description:
          - What to do if a change requires a restart. V(rolling) performs a rolling restart, and V(report) only lists the pending changes.
          - B(On change:) live. A run with V(rolling) performs the restarts that V(report) has postponed.
        type: str
        choices: [rolling, report]
        default: rolling
      redis_start_guard_timeout:
        description:
          - Seconds that a primary whose data files may be stale waits for unreachable replicas, or for a failover, before it starts.
          - In Sentinel mode, also the seconds without a running primary after which a restarted replica can be promoted.
          - V(-1) means 60 seconds, but a store waits 600 for a member that may still be booting. A store is a server with persistence that has
            no C(maxmemory) or no C(allkeys-*) eviction policy.
          - B(On change:) live.
        type: int
        default: -1
      redis_backup:
        description:
          - Scheduled backups of the deployment with restic, taken from an elected replica. Empty disables backups.
          - Set it in the deployment's group_vars. Each deployment needs its own repository.
          - B(On change:) live. A run refuses a password or repository that does not work. Deleting the variable removes the jobs and their
            credentials, and keeps the repository.
        type: dict
        default: {}
        options:
          repository:
            description:
              - The restic repository, such as C(sftp:backup@vault.example.net:/srv/cache),
                C(s3:https://s3.example.net/cistern/cache), C(rest:https://user:password@vault.example.net/cache/) or a path.
            type: str
          password:
            description: Password of the repository. Backups are unreadable without it, so keep it in Ansible Vault and in a second place.
            type: str
          environment:
            description: Environment variables for the restic backend, such as C(AWS_ACCESS_KEY_ID) and C(AWS_SECRET_ACCESS_KEY).
            type: dict
            default: {}
          ssh_key:
            description: Content of the private SSH key for an C(sftp:) repository.
            type: str
            default: ''
          known_hosts:
            description: Host keys of the C(sftp:) server, in C(known_hosts) format.
            type: str
            default: ''
          schedule:
            description: Backup schedule, as a systemd C(OnCalendar) expression.
            type: str
            default: hourly
          keep:
            description: Retention policy, as in restic's C(--keep-*) options. The most recently verified backup is always kept.
            type: dict
            default: {hourly: 24, daily: 14, weekly: 8}
            options:
              last: {description: Number of most recent backups to keep., type: int, default: 0}
              hourly: {description: Number of hourly backups to keep., type: int, default: 0}
              daily: {description: Number of daily backups to keep., type: int, default: 0}
              weekly: {description: Number of weekly backups to keep., type: int, default: 0}
              monthly: {description: Number of monthly backups to keep., type: int, default: 0}
              yearly: {description: Number of yearly backups to keep., type: int, default: 0}
          verify:
            description: Schedule (C(OnCalendar)) for verifying the newest backup by restoring it into a temporary server. Empty disables it.
            type: str
            default: weekly
      redis_insufficient_memory_action:
        description:
          - What to do if the instances of a machine could need more memory than it has. V(refuse) fails the run, and V(warn) continues.
          - This is not the eviction policy. Set C(maxmemory-policy) in O(redis_config) for that.
          - B(On change:) live.
        type: str
        choices: [refuse, warn]
        default: refuse
      redis_memory_headroom_percent:
        description:
          - Memory to allow for copy-on-write during snapshots and for client buffers, as a percentage of C(maxmemory).
          - B(On change:) live.
        type: int
        default: 30
      redis_tune_kernel:
        description:
          - Sets C(vm.overcommit_memory), C(net.core.somaxconn) and transparent huge pages, now and at boot.
          - A container cannot change these settings, so the role only reports differences there.
          - B(On change:) live. V(false) removes the files for the next boot, and the kernel keeps its values until then.
        type: bool
        default: true
      redis_oom_score_adjust:
        description:
          - The unit's C(OOMScoreAdjust), from -1000 (never killed) to 1000 (killed first). It is not set in a container.
          - B(On change:) restart. Nothing changes in a container.
        type: int
        default: -500
  image:
    short_description: Install Redis into a machine image without starting it
    description:
      - Installs the packages that the variables of the main entry point select, and leaves their services disabled. It needs no password.
    options: {}
  restart:
    short_description: Perform a rolling restart of a deployment
    description:
      - Restarts the replicas one at a time, each only while all others are in sync. Then performs a switchover and restarts the
        previous primary.
      - Used by C(cistern.core.redis_restart).
    options:
      cistern_target:
        description:
          - The deployment to restart.
          - B(Operation argument:) applies to one run.
        type: str
        required: true
  upgrade:
    short_description: Upgrade a deployment to another Redis version
    description:
      - Checks the deployment against C(redis_version), takes a backup if C(redis_backup) is set, installs the packages and performs a rolling restart.
      - Used by C(cistern.core.redis_upgrade).
    options:
      cistern_target:
        description:
          - The deployment to upgrade, or several separated by commas. Set the new C(redis_version) in the inventory first.
          - B(Operation argument:) applies to one run.
        type: str
        required: true
  backup:
    short_description: Take a backup now
    description:
      - Applies C(redis_backup) to the backup jobs, and takes a backup.
      - Used by C(cistern.core.redis_backup).
    options:
      cistern_target:
        description:
          - The deployment to back up. By default, every deployment that has C(redis_backup).
          - B(Operation argument:) applies to one run.
        type: str
        default: ''
  restore:
    short_description: Restore a backup into a running deployment
    description:
      - Saves the current data, then loads a backup into the primary, from which it is replicated.
      - Used by C(cistern.core.redis_restore).
    options:
      cistern_target:
        description:
          - The deployment to restore into.
          - B(Operation argument:) applies to one run.
        type: str
        required: true
      redis_restore_to:
        description:
          - The recovery point. Use V(latest), a backup ID, or a UTC time such as V(2026-11-28 20:15) for the newest backup up to that time.
          - Empty lists the available backups.
          - B(Operation argument:) applies to one run.
        type: str
        default: ''
      redis_restore_source:
        description:
          - The deployment whose backups to use, if it is not the one being restored.
          - B(Operation argument:) applies to one run.
        type: str
        default: ''
      redis_restore_backup:
        description:
          - To restore from another environment, the C(redis_backup) settings of the source deployment. Set O(redis_restore_source)
            to its name in that environment.
          - B(Operation argument:) applies to one run.
        type: dict
        default: {}
      redis_restore_families:
        description:
          - Comma-separated key families to restore. A leading hyphen excludes a family. Empty restores all keys.
          - B(Operation argument:) applies to one run.
        type: str
        default: ''
  certificates:
    short_description: Rotate the keys and certificates of a deployment
    description:
      - Used by C(cistern.core.redis). Pass the variable with C(-e), so that it applies to one run.
    options:
      redis_rotate_certificates:
        description:
          - The deployment whose servers get new keys and certificates in this run, even if the current ones are valid.
          - B(Operation argument:) applies to one run.
        type: str
        default: ''
  restore_test:
    short_description: Test a restore and measure the recovery time
    description:
      - Restores the newest backup of a deployment into a scratch deployment.
      - Used by C(cistern.core.redis_restore_test).
    options:
      cistern_target:
        description:
          - The scratch deployment to restore into. Its hosts must be in the group C(redis_restore_test).
          - B(Operation argument:) applies to one run.
        type: str
        required: true
      redis_restore_test_source:
        description:
          - The deployment whose newest backup is restored.
          - B(Operation argument:) applies to one run.
        type: str
        required: true
  switchover:
    short_description: Perform a planned switchover
    description:
      - Makes a replica the primary without losing an acknowledged write.
      - Used by C(cistern.core.redis_switchover).
    options:
      cistern_target:
        description:
          - The deployment to switch over, or the host that must stop being a primary. Nothing changes if that host is a replica.
          - B(Operation argument:) applies to one run.
        type: str
        required: true
      redis_switchover_to:
        description:
          - The inventory host to promote. Empty selects the best replica. Required if C(cistern_target) names a cluster.
          - B(Operation argument:) applies to one run.
        type: str
        default: ''
  promote:
    short_description: Promote a deployment that follows an external primary
    description:
      - Stops the writes on the external primary, makes the deployment writable, and enables failover.
      - Used by C(cistern.core.redis_promote).
    options:
      cistern_target:
        description:
          - The deployment to promote.
          - B(Operation argument:) applies to one run.
        type: str
        required: true
  adopt:
    short_description: Write an inventory for existing servers
    description:
      - Inspects the servers and Sentinels of one deployment without changing them, and writes an inventory that describes them.
      - Used by C(cistern.core.redis_adopt).
    options:
      cistern_target:
        description:
          - The name of the deployment in the new inventory.
          - B(Operation argument:) applies to one run.
        type: str
        required: true
      redis_adopt_dir:
        description:
          - Directory on the controller for the new inventory. It must not exist.
          - B(Operation argument:) applies to one run.
        type: path
        required: true
  rotate:
    short_description: Start a password rotation
    description:
      - Each server accepts the new passwords from the inventory in addition to the old ones, until clients have had time to switch.
      - Used by C(cistern.core.redis_rotate).
    options:
      cistern_target:
        description:
          - The deployment whose passwords to rotate, or several separated by commas. Set the new passwords in the inventory first.
          - B(Operation argument:) applies to one run.
        type: str
        required: true
  rotated:
    short_description: Wait for the grace period of a password rotation
    description:
      - Waits for clients that may still use an old password.
      - Used by C(cistern.core.redis_rotate).
    options:
      redis_rotate_grace_seconds:
        description:
          - Grace period in seconds during which the old passwords are still accepted after the applications received the new ones. They are then
            revoked, even if clients still use them. If it is not set, the rotation stops while a connection depends on an old password.
          - B(Operation argument:) applies to one run.
        type: int
  rebalance:
    short_description: Rebalance a Redis Cluster
    description:
      - Moves slots between primaries without downtime, and reports its progress.
      - Used by C(cistern.core.redis_rebalance).
    options:
      cistern_target:
        description:
          - The cluster deployment to rebalance.
          - B(Operation argument:) applies to one run.
        type: str
        required: true
      redis_rebalance_strategy:
        description:
          - The quantity to balance across the primaries.
          - B(Operation argument:) applies to one run.
        type: str
        choices: [slots, keys, memory]
        default: slots
      redis_rebalance_stop:
        description:
          - Stops a running rebalance instead of starting one. Slots that have already moved are not moved back.
          - B(Operation argument:) applies to one run.
        type: bool
        default: false
  remove:
    short_description: Remove an instance or a deployment
    description:
      - Stops the instance and its Sentinel, and makes the remaining Sentinels forget both. In a cluster, its slots are moved first.
      - With a whole deployment, also removes its cache jobs, certificates, firewall rules and monitoring targets.
      - Used by C(cistern.core.redis_remove).
    options:
      cistern_target:
        description:
          - The inventory hosts to remove, separated by commas, or a deployment.
          - Removing all instances of a deployment also requires its name in C(cistern_confirm).
          - B(Operation argument:) applies to one run.
        type: str
        required: true
      redis_remove_data:
        description:
          - Whether to delete its data too. With a whole deployment, the archived configuration files are also deleted.
          - B(Operation argument:) applies to one run.
        type: bool
        default: false
