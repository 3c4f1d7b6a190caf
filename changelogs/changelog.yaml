---
ancestor: null
releases:
  1.0.0:
    changes:
      added:
        - Idempotent roles for Debian and Ubuntu that validate the inventory first, and refuse to destroy data without a confirmation.
        - Redis and Valkey in standalone, replication, Sentinel and Cluster mode, with live changes, rolling restarts and switchovers.
        - Adoption of existing Redis servers, live migration, and standby sites.
        - Citus with distributed tables, PgBouncer, rebalancing and upgrades, and high availability with Patroni and etcd.
        - A proxy on each application host that follows the Redis primary or the primary Citus coordinator.
        - Verified backups and restores with restic and pgBackRest, replacement of dead machines, and rolling reboots.
        - TLS and mTLS, ACL users, password and certificate rotation, systemd sandboxes and an nftables firewall.
        - Prometheus, Alertmanager, exporters, dashboards, and alerts with runbooks.
        - A health check (`cistern.core.doctor`) and drift checks (`cistern.core.verify`).
        - The application's `.env` file, and cache warming, invalidation and reports.
      summary: The first release of `cistern.core`.
    release_date: '2027-01-04'
  2.0.0:
    changes:
      summary: |-
        This is a major release, because `DATABASE_URL` in `.env` has another login and some defaults have changed.

        **With 1.0.0, Redis may have lost transactions.** You are affected if a deployment has `appendonly: true` and `redis_default_user: false`,
        as the production checklist advised, and runs Redis 7.0 or later, or Valkey. Whenever such a server loaded its AOF, as after a restart or
        a reboot, it dropped every `MULTI` transaction and every script with several writes in that file. Its replicas could copy the loss, and
        runs still reported a healthy deployment. The server's log has lines with `CRITICAL` from such a start.

        **Run `cistern.core.redis` of this release before the next restart or reboot.** It corrects the cause without a restart. If it stops with
        `REDIS_DATA_INCOMPLETE`, the server dropped writes at its last start. Do not run `BGREWRITEAOF`, `BGSAVE` or a switchover then, and follow
        `docs/recovery/redis-incomplete.md`, which replays the writes if the AOF still contains them. After a rewrite of the AOF, only a backup from
        before that start has them. Cistern cannot detect a loss at an earlier start, so also search the older logs, and check your data.

        **On Redis 6.0, a switchover or rolling restart with 1.0.0 may also have lost writes:** those that Lua scripts made on the old primary in its
        last moments. Cistern cannot detect or recover them, so check the data that your scripts write.
      before_upgrade:
        - If sudo has `requiretty`, exempt the SSH user from it, or set `ansible_ssh_pipelining` to false. The roles now enable pipelining.
        - Use a release of `community.postgresql` before 6.0. The supported versions of ansible-core are 2.16 to 2.22, and Ansible warns with a later one.
        - >-
          With `appendonly` and your own `aclfile`, give `default` the rules `~* +@all`, and move its restricted clients to a user in `redis_users`.
          A run refuses a restricted `default` while other users can write, because a restart would drop those writes.
        - >-
          With Redis Cluster, have all nodes up for the first run, which installs `nftables` and closes the bus to all but the members. Without TLS, the
          run fails if it cannot install the package. From now on, add nodes without `--limit`. `cistern_firewall: false` leaves the bus open.
        - >-
          If a role other than the database's owner distributes tables, creates objects in the schema `public`, or reads `citus_tables` or
          `citus_stat_activity`, grant it the owner's role. New roles of your own need a grant for temporary tables and large objects.
        - >-
          If `redis_version` names a version that only the distribution offers, set `redis_package_source: distribution`. With another source, a run
          now refuses to install it on a new host.
        - >-
          With Valkey 8.1.0 to 8.1.3, as on Debian 13, and `redis_tls: required`, upgrade Valkey: a bug can stop replication, and a failover then loses
          writes. Runs and the doctor only warn if replication already uses TLS, but refuse to introduce it (`docs/redis/valkey.md`).
        - To keep one of the [previous defaults](#changed-defaults), set it in the inventory.
        - In a checkout, install `python3.15`, or set `PYTHON` to its path, for the `make` targets. The installed collection and the hosts do not need it.
      after_upgrade:
        - >-
          **Choose the login in `DATABASE_URL`.** After `cistern.core.citus` or `cistern.core.site` has run, set `app_env_database_user` to `cistern-data`,
          with migrations as in `docs/applications/migrations.md`, or to the value of `citus_user`, which keeps the present URL. Then run
          `cistern.core.app_env`. Until you choose, it and `cistern.core.citus_rotate` stop with `APP_ENV_DATABASE_USER_REQUIRED`, and the application
          keeps working. After a switch to `cistern-data`, rotate `citus_password`, which the application has had.
        - With `citus_ha`, run `cistern.core.citus_restart`. The fix for idle connections to Patroni takes effect only when Patroni restarts.
        - Run `cistern.core.doctor`. It reports objects that `postgres` has created in `pg_catalog`, which dumps omit (`CITUS_OBJECTS_IN_CATALOG`).
        - Install Redis updates with `cistern.core.patch` from now on, because the packages are held.
        - "If runs report `ACL_USER_UNDECLARED` for a user whose entry you deleted from `redis_users` earlier, remove it with `state: absent`."
        - If 1.0.0 took over a Redis server without adoption, check its `maxmemory` and `maxmemory-policy`. The defaults may have made it a cache.
        - >-
          If you made a major PostgreSQL upgrade with 1.0.0, copy your systemd drop-ins and each standby's `conf.d` files from the old version, and run
          `cistern.core.citus_restart`.
        - >-
          If 1.0.0 took backups of a Citus node below the mount point of an unmounted repository, mount the volume, and run `cistern.core.citus` with
          `-e cistern_confirm=<database>:repository`.
      restarts:
        - The first run restarts no Redis server, Sentinel, PostgreSQL server or application.
        - It restarts PgBouncer, which closes its client connections.
        - It restarts the PostgreSQL exporters, and each Redis exporter that connected to a DNS name.
        - If your inventory is not sorted by name, it reloads the proxies whose servers change order, which closes their connections after the drain time.
      changed_defaults:
        - >-
          `DATABASE_URL` has the login `cistern-data`, which reads and writes all tables and defines nothing. It had the database's owner, who can
          become the superuser through Citus.
        - >-
          `citus_version` is empty instead of 13.4, which lacks the fix for CVE-2026-15741. A new cluster gets the newest series. An existing one keeps
          its series until `cistern.core.citus_upgrade` runs with another `citus_version`.
        - "`redis_package_hold` is true, unless `redis_unattended_upgrades` is, so `apt upgrade` no longer upgrades and restarts Redis."
        - >-
          `redis_start_guard_timeout` is -1 instead of 60. After a power failure, a Redis store (persistence, and no `allkeys-*` eviction) waits up
          to 10 minutes for a member that may have newer data, and a run does not start its primary without that member.
        - In Sentinel mode, `min-replicas-max-lag` follows `down-after-milliseconds`, and is 3 instead of 10 seconds.
        - With `citus_ha`, `citus.node_connection_timeout` is 10 instead of 2 seconds. A value in `citus_config` also applies to the superuser.
        - PgBouncer's `server_login_retry` is 1 second.
        - New Citus clusters preload `pg_stat_statements`. A cluster that is in use keeps its libraries.
      added:
        - "`cistern.core.patch` installs the updates of all machines, one machine of a deployment at a time."
        - "`cistern.core.status` shows every deployment and server on one screen, or as JSON."
        - "`cistern.core.insight` lists the clients, commands, keys, statements and tables that slow down or fill a server."
        - Runs, reboots and the doctor report a Redis server that skipped commands of its AOF. A planned restart compares the data before and after.
        - The doctor reports clients with large buffers or slow commands, overdue backups, stopped timers, and updates of all programs that Cistern installs.
        - Planned operations silence the alerts that they cause in Cistern's Alertmanager.
        - A long task prints its steps and its progress.
        - A Citus coordinator without workers accepts shards, and without `citus_ha` an application can share its machine.
        - Monitoring and the firewall accept DNS names.
      changed:
        - No default changes a Redis server or Sentinel that is in use and that Cistern has not configured (`REDIS_DEFAULT_CHANGES_SERVER`).
        - Deleting an entry from `redis_users` removes that user.
        - The default rules of `redis_users` allow vector sets and Search indexes. `read_write` users of `citus_users` can truncate tables and set sequences.
        - A missing backup repository is never initialized again without `-e cistern_confirm=<database or deployment>:repository`.
        - "`CITUS_UNTRUSTED_CODE` needs `cistern_confirm=<database>-functions`, which does not also confirm a loss of data."
        - An unqualified `CREATE` as `postgres` fails, instead of putting the object into `pg_catalog`.
        - "`cistern.core.reboot` also reboots a machine whose services run a replaced program or library."
        - A new release of the installed series in a vendor's repository is a warning of the doctor, and so fails `doctor_strict`.
        - A Redis replica that is down or cannot write to disk at the end of a run is a warning, and so fails `health_strict`.
        - The order of hosts and keys no longer changes any file. In Prometheus, a machine with several inventory hosts takes the name that sorts first.
        - If one host cannot verify a new Redis repository or version, the play stops on all hosts. To continue without that host, use `--limit`.
        - Runs install packages with `apt-get` instead of Ansible's `apt` module, and no longer install `python3-apt`.
        - "`ansible-doc` lists the variables of the roles `redis` and `citus` under the entry point `provision`. Only the roles validate them."
        - From Redis 7.0, a switchover no longer waits up to 10 seconds for Sentinel's next poll, and a restore blocks writes for up to 5 seconds less.
        - With `citus_ha`, a restore and a major upgrade no longer wait for the stopped members to expire in etcd.
        - "`cistern.core.citus_rotate` no longer ends with a run of `cistern.core.citus`. Run that playbook to apply other changes of the inventory."
        - A lookup in a variable, such as a password from a vault, is evaluated once per run instead of in every task.
      fixed:
        - Redis and Valkey no longer drop transactions when they load the AOF with the `default` user disabled.
        - On Redis 6.0, a switchover or rolling restart no longer loses the writes that scripts make on the old primary in its last moments.
          On Redis 6.2, that applied to a killed switchover. On both, scripts now fail with `NOPERM` while writes are blocked.
        - A repair of damaged Redis data files selects the snapshot or the AOF by the writes that each lacks. Above 64 MB, it always used the snapshot.
        - A run removes an unfinished transaction from the end of the AOF, after which Redis 7.0 could drop all later writes.
        - A boot no longer starts an empty Redis server if its AOF is missing while other data files exist.
        - The start guard also protects a replica with fewer than 100 keys in its AOF, or with a Search index in a file above 64 MB.
        - No planned operation gives keys to a server whose clock is over 5 seconds off. A clock that was ahead deleted keys before they expired.
        - "`cistern.core.reboot` saves the Redis data first, and stops if that fails."
        - Redis point-in-time recovery covers the idle time between writes in new backups. A restore to such a time used an earlier backup.
        - A Redis backup job waits up to 2 minutes for another member's lock on the repository. It failed, or reported the repository as unreachable.
        - A Redis backup keeps its ID in lists and messages. Each verification changed it, and the ID of an earlier one selected no backup.
        - A Redis restore can read the repository of another deployment from a directory.
        - A `redis_version` that no repository offers is refused before it is pinned, also in check mode.
        - Backups work on Valkey 9.1 with expiring hash fields, and with pgBackRest 2.60 after a changed setting or a damaged page.
        - With the `default` user disabled, Valkey's dual-channel replication, atomic slot migration and coordinated failover work.
        - Redis no longer restarts in every run because of the Search module in a Cluster, or of a `maxclients` above the limit on open files.
        - A Citus restore point counts only if all WAL up to it is in the repository (`BACKUP_WAL_GAP`).
        - A Citus restore works with a backup of an older Citus series, after a major upgrade, and after a move of `citus_data_dir`.
        - >-
          A major PostgreSQL upgrade keeps your configuration files and drop-ins, refuses to lose objects in `pg_catalog`, finishes with
          `synchronous_mode_strict`, and rolls back if it stalls.
        - "`cistern.core.citus_upgrade` refuses a downgrade, resolves prepared transactions first, and calls `citus_finish_citus_upgrade()`."
        - With Citus 13.3 or 14.1 and later, a removed worker can be added again.
        - With Patroni 4.1.1 to 4.1.5, idle connections to the REST API no longer make the proxies drop a healthy coordinator, or keep PostgreSQL from stopping.
        - New clients of PgBouncer get a changed time zone, and with PgBouncer 1.26 a changed `search_path` or `default_transaction_read_only`.
        - The summary no longer reports `healthy` if a task has failed on a member.
      security:
        - Any login could change Citus's metadata and run commands on other nodes. Only the database's owner can now call the administrative functions.
        - Only members can connect to a Redis Cluster's bus, also without `cistern_firewall`.
        - Passwords and keys no longer pass through `~/.ansible/tmp` on the hosts.
        - A failed or interrupted first run no longer lets Redis or Sentinel start without a password.
        - Starting `nftables.service` no longer removes the firewall's rules.
        - >-
          PgBouncer no longer accepts the password `md5` for a role without a password (CVE-2026-145678, before 1.26.2), and a client cannot hang it
          before its login (CVE-2026-107349, 1.20 to 1.26.0).
    release_date: '2027-01-08'
