---
# Relative to earlier development versions of 0.1.0.
changed:
  - >-
    **Breaking:** ``cistern_firewall`` replaces ``firewall_enabled``, which is ignored. Monitoring requires ``cistern_monitoring: true`` for
    all hosts; a group named ``monitoring`` no longer enables it. Set both variables when you upgrade, because a run refuses to change a
    host that has the firewall or exporters while the variable is unset. To remove the firewall rules, set ``cistern_firewall: false``.
  - >-
    **Breaking:** Files named by ``include`` override the Redis baseline. The first run after an upgrade applies their values, with a restart
    for ``databases``, so preview it with ``--check``. Save points no longer accumulate: ``save`` in the inventory replaces those of included
    files, which replace the baseline.
  - >-
    **Breaking:** Redis and PostgreSQL settings that would evict keys, block writes or reduce the durability of existing data require
    ``cistern_confirm``, as does restoring a Redis backup taken after a sharp drop in data size.
  - "**Breaking:** ``cistern_confirm=<lost primary>`` replaces ``redis_failover_force``."
  - >-
    **Breaking:** ``redis_ca_dir`` and ``citus_ca_dir`` default to ``.cistern-pki/`` in the inventory directory. An existing CA in ``pki/``
    stays in use, with a warning that explains how to move it.
  - >-
    **Breaking:** A run fails if it leaves a deployment without a writable primary, a Sentinel quorum, full slot coverage or all its shards.
    A playbook also fails if the inventory has none of its groups. A failure on one Citus node stops the role on all nodes.
  - >-
    **Breaking:** The roles refuse ansible-core older than 2.19, the strategies ``free`` and ``host_pinned``, a ``serial`` value that splits a
    deployment, and ``--start-at-task``. A ``--limit`` that includes a new Citus worker must also include the coordinator.
  - >-
    **Breaking:** Play and role variables are applied and validated. Server settings of ``geerlingguy.redis`` and ``DavidWittman.redis``, such
    as ``redis_requirepass``, are rejected unless they are listed in ``cistern_ignore_variables``.
  - >-
    **Breaking:** ``citus_tables`` cannot list a table both with and without its schema, or set ``shard_count`` when ``colocate_with``
    names a table. The ``app_env`` role requires Redis or Citus hosts, and the ``CACHE_*`` TTLs must be set in ``cache_ttls``.
  - >-
    **Breaking:** The ``redis`` role also sets up Sentinel, backups and the firewall. ``site.yml`` ignores ``redis_backup_now``; use
    ``redis_backup.yml``.
  - "**Breaking:** A Redis Cluster on several machines requires a remote backup repository."
  - "**Breaking:** Sentinel monitors that belong to no deployment in the inventory are kept instead of removed."
  - >-
    **Breaking:** ``RedisInstanceDown`` and ``RedisMemoryNearLimit`` are warnings, as are doctor findings about a failed replica.
    ``RedisNoPrimary`` also covers standalone instances and clusters. ``RedisSnapshotFailed`` and ``RedisAofFailing`` no longer fire for
    replicas or failed AOF rewrites. Review your alert routing.
  - "**Breaking:** Errors, warnings and steps start with a stable code such as ``[VAR_UNKNOWN]``. Scripts must match the code, not the text."
  - "**Breaking:** Cache jobs run as ``python3 -m cistern.cache``. Their previous files in ``/usr/local/lib/cistern`` are removed."
  - "**Breaking:** ``make setup`` only creates ``.venv``. Use ``make setup-lab`` and ``make setup-test`` for the lab and the tests."
removed:
  - "**Breaking:** The playbook ``health.yml``. The roles and playbooks end with the health check."
  - "**Breaking:** All filters except ``redis_lines``, ``alternative_name`` and ``default_ca_dir``."
