---
ancestor: null
releases:
  1.0.0:
    changes:
      added:
        - Idempotent roles and playbooks for Debian and Ubuntu, which validate the
          inventory before any change, report drift in check mode, and refuse to destroy
          data without a confirmation. See ``docs/concepts/support.md`` for what is tested.
        - Installations that wait for cloud-init and APT's locks, reuse a repository
          that the host already lists, and restart no other service. Library updates
          restart no server, pooler or proxy.
        - A documented effect for changing or deleting each variable on a running
          deployment. A change that a run cannot make is refused first.
        - Operations that change only their ``cistern_target``, and a lock against
          concurrent runs. A run that loses its lock stops.
        - A check before a restart that the server can start again, log rotation,
          and copies of replaced files that Cistern did not write.
        - Support for ansible-core 2.16, as in Ubuntu 24.04, and later.
        - Installation of Redis into a machine image, and notices for the variables
          of other Redis roles.
        - Redis and Valkey in standalone, replication, Sentinel and Cluster mode,
          with Redis modules and several instances per machine.
        - Redis replicas that keep running on a full disk. After a restart, Sentinel
          does not promote them in place of a running primary until they have synchronized. After a power failure, they wait for a member with newer data.
        - A comparison of a server's data files before a run starts or restarts it.
          A repair uses the copy that loses least, and keeps the other files.
        - One rule for the replica that may take over, and operations that work between
          the runs of a change of TLS.
        - Live Redis configuration changes, rolling restarts, planned switchover,
          upgrades, online resharding and removal.
        - A switchover that completes although the old primary's disk is full, and
          a Redis proxy that passes on the errors of a failing primary.
        - Spreading of Redis Cluster primaries across machines, with an alert if one
          machine has half of them.
        - Proxies on each application host, which provide one address that follows
          the Redis primary and one that follows the primary Citus coordinator.
        - Tested compatibility with common job queues, frameworks and drivers. A Redis
          user with only a name and a password can run caches, locks, Pub/Sub and
          job queues.
        - Adoption of existing Redis servers and Sentinels, and migration from Redis
          7.2 or earlier to Valkey.
        - Live migration and standby sites for Redis, with ``redis_external_primary``
          and ``cistern.core.redis_promote``. The former site rejects writes until
          you fail back or reopen it.
        - Citus clusters with workers, distributed tables, users and extensions from
          the inventory, and with a choice of locale, PgBouncer, shard rebalancing
          and upgrades.
        - Tested procedures to plan a Citus cluster, to move a live PostgreSQL database
          into it, and to stream its changes to a consumer of logical replication.
        - Major PostgreSQL upgrades of a Citus cluster, with a rehearsal, and a rollback
          of all nodes after a failure.
        - Protection of Citus from its own application, whose settings, functions and
          locks do not affect maintenance sessions. Runs remove undeclared privileges.
        - Citus runs that stay out of the application's lock queues, pool and WAL limits
          that fit the server, and alerts for connection limits, full pools, blocked
          queries and replication slots.
        - Citus high availability with Patroni and etcd, including synchronous standbys,
          automatic failover, and a switchover that also leaves a failing primary.
          Patroni's and PgBouncer's settings are passed through.
        - Citus failover during a bulk load, and away from a worker that hangs. A switchover
          promotes a synchronous standby without asking to confirm a loss of commits.
        - Backup and restore with restic for Redis and pgBackRest for Citus, verified
          by scheduled test restores.
        - Citus restore points every five minutes, undoing a restore, staging copies
          under other names, and a procedure to recover one table.
        - Replacement of a dead Redis or Citus machine.
        - Rolling reboots with ``cistern.core.reboot``, which moves the primaries
          away first.
        - Procedures for a planned outage, and for upgrades of the operating system
          and of Cistern.
        - TLS and mTLS, Redis ACL users, password and certificate rotation, systemd
          sandboxes and an nftables firewall.
        - Prometheus, Alertmanager, exporters, alert rules with runbooks, and Grafana
          dashboard files.
        - Scrape targets, alert rules and dashboards for an existing Prometheus and
          Grafana.
        - A test read and write on each Redis primary in every run. A run stops with a
          remedy if a server is frozen, busy with a script or at ``maxclients``.
        - A health check, ``cistern.core.doctor``, that reports each problem with
          evidence and a remedy, lists symptoms under their cause, and probes Redis
          and Citus along the application's path. On each Citus node, it names the
          sessions, replication slots and settings that block clients or fill the disk.
        - Validation of a whole inventory without its hosts, ``cistern.core.validate``,
          and testinfra checks that fail on drift, ``cistern.core.verify``.
        - Connection settings in the application's ``.env`` file, which keeps its other
          lines, and cache warming, invalidation and reports. Scheduled warming renews
          keys before they expire.
        - A choice of the application's Redis database, ``app_env_redis_database``.
          An existing URL moves to another database only if the inventory or a confirmation
          says so.
        - A warning in every run while WAL archiving fails, new Citus backups in an emptied
          repository, and a doctor's check for damaged pages.
        - An error for a failed start that begins with its cause, and returns the log once.
        - An error that names ``become`` if a role lacks root privileges.
        - A bytecode cache in the collection's directory on the controller, which shortens
          later runs. The modules leave no bytecode on the hosts.
      summary: 'The first release of ``cistern.core``. Variables, playbook names,
        metrics, and the health, doctor and confirmation codes are stable:
        an incompatible change needs a new major version. Other codes, modules and
        the text of messages are not stable.'
    fragments:
      - first_release.yml
    release_date: '2027-01-04'
