---
added:
  - >-
    The collection ``cistern.core``, with idempotent roles and playbooks for Debian and Ubuntu. It validates the inventory before any change,
    reports configuration drift in check mode, and includes a definition for an execution environment.
  - >-
    Redis in standalone, replication, Sentinel and Cluster mode, with live configuration changes, rolling restarts, planned switchover,
    online resharding and instance removal.
  - >-
    ``cistern.core.redis_adopt`` inspects existing Redis servers and Sentinels, and writes an inventory that describes them, with the
    secrets in a Vault file.
  - >-
    ``redis_upgrade.yml`` upgrades one Redis deployment. Before any change of ``redis_version``, Cistern checks the directives, changed
    defaults, replica versions and disk space, and takes a backup if one is configured.
  - >-
    With a deployment as its target, ``redis_remove.yml`` also removes the cache jobs, certificates, firewall rules, exporters and
    monitoring targets. ``redis_remove_data`` then deletes the configuration files too.
  - The installed Redis or Valkey validates directives, values and ACL rules that are hidden, or newer than Cistern's schema.
  - >-
    The Redis modules in the packages of packages.redis.io stay loaded unless ``redis_packaged_modules`` is false. Backups and restores
    include their keys, and unloading a module from a server with data requires a confirmation.
  - "``redis_flavor: valkey`` installs Valkey. A replicated deployment on Redis 7.2 or earlier can migrate to it by replication."
  - Citus clusters with workers and distributed tables declared in the inventory, shard rebalancing and upgrades.
  - Plain ``molecule test`` runs on Docker or Podman, with ``ubuntu:24.04`` or the image in ``MOLECULE_IMAGE``.
  - The Molecule scenario ``citus_ha``, and a drill that measures lost commits and write outages during Citus failovers.
  - The Molecule scenarios record the recovery times of a manual Redis promotion, a Redis restore and a Citus node recovery.
  - >-
    Citus high availability with Patroni (``citus_ha``): synchronous standbys, automatic failover, conversion of a running cluster, and
    playbooks for a switchover, a rolling restart and rebuilding a standby.
  - Read-only and read-write database users (``citus_users``) and PostgreSQL extensions (``citus_extensions``) on all Citus nodes.
  - >-
    The role ``etcd`` provisions the etcd cluster for ``citus_ha`` on the group ``citus_etcd``, with mTLS, rolling restarts and member
    replacement.
  - With ``citus_ha``, ``DATABASE_URL`` lists all coordinator members, and cache warming and the example application follow failovers.
  - Optional PgBouncer on the Citus coordinators (``citus_pgbouncer``), with TLS and SCRAM. ``DATABASE_URL`` uses it when enabled.
  - >-
    Data safety checks. Steps that would destroy data require ``cistern_confirm``, a configuration that fails to start is rolled back, and
    only one run at a time can change a deployment. A start guard keeps an empty or stale Redis primary from overwriting its replicas.
  - >-
    Citus backups and restores work with ``citus_ha``. Each group has one pgBackRest stanza, and the jobs follow its primary.
  - >-
    Backup and restore with restic for Redis and pgBackRest for Citus, verified by scheduled test restores. Redis supports point-in-time
    recovery from the AOF, and Citus is restored to a cluster-wide restore point.
  - >-
    TLS and mTLS with a managed or external CA, Redis ACL users, password rotation without downtime and an optional
    nftables firewall.
  - >-
    Monitoring with Prometheus, Alertmanager, dashboards and a runbook for each alert. ``cistern.core.doctor`` runs a read-only health
    check and suggests fixes.
  - >-
    With ``citus_ha``, the firewall restricts Patroni's port to the Citus nodes, and the doctor, alerts and Citus dashboard follow the
    current primaries and report problems with standbys, Patroni and etcd.
  - Cache key families with warming, invalidation and usage reports, a generated ``.env`` file for applications, and an example chat application.
  - >-
    The ``app_env`` role installs ``python3-dotenv``, ``python3-redis`` and, with Citus, ``python3-psycopg2`` for the doctor, unless
    ``app_env_doctor_libraries`` is false. The doctor reports a missing library as ``REDIS_PY_MISSING``, ``ENV_NOT_INSPECTED`` or
    ``ENV_DATABASE_NOT_INSPECTED``.
fixed:
  - A certificate and its key are replaced without a disk flush between them, during which new connections between Citus nodes could fail.
  - The doctor no longer reports a missing Redis host in the ``.env`` file of a project that has only Citus.
  - A Redis data directory or log file directly in a shared directory, such as ``/var/log``, is refused instead of changing that directory's owner.
  - A Redis Cluster node with its own ``cluster-config-file`` is refused instead of being restarted without its node ID.
  - >-
    Installing a missing library or pgBackRest no longer upgrades the PostgreSQL and Citus packages.
  - >-
    A backup job no longer fails if it cannot write its metrics. It logs ``BACKUP_METRICS_NOT_WRITTEN``.
  - A switchover no longer promotes a replica that reports being in sync but has less than half of the primary's keys.
  - Removing a Redis replica requires confirmation if too few connected replicas would remain for ``min-replicas-to-write``.
