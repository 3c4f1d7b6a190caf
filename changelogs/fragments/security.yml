added:
  - >-
    ``playbooks/redis_rotate.yml`` changes ``redis_password``, ``redis_sentinel_password`` and those of ``redis_users`` while clients work:
    servers take both, applications are told. ``docs/redis-rotate.md``.
  - "``playbooks/citus_rotate.yml`` changes ``citus_password`` in the same way: two roles of the application take turns. ``docs/citus-rotate.md``."
  - "``playbooks/redis_audit.yml`` tells who may do what, what was refused, and what an application needs. ``docs/redis-audit.md``."
  - "``redis_default_user: off`` gives replicas, Sentinels and the toolkit users of their own, with the least that they need."
  - "Nodes of Citus take certificates that somebody else has issued, from ``issued/`` in ``citus_ca_dir``, as Redis does."
  - "A server remembers what held it up for 100 ms or longer (``latency-monitor-threshold``), which the audit and the doctor tell."
  - "``app_env_restart`` tells an application that its .env has changed."
  - >-
    Holes that are known of the installed Redis are told by each run and by the doctor, with the day on which they were known, and keep TLS off
    where it would open the server. Machines with a Sentinel alone are judged, too.
  - The doctor tells security updates from others, and of PostgreSQL what is newer and what waits for a restart.
  - >-
    A server that runs on with a library from before an upgrade, such as OpenSSL, is told by the doctor, and a run restarts Redis for it, one
    instance after the other.
  - >-
    The units of Redis and Sentinel are closed further than their packages do it, from the next start of a server on; no run restarts one for it.
    ``docs/security.md``.
  - The alert ``RedisHoles`` tells of them, too, by what each machine finds of itself every hour.
  - "``unattended-upgrades`` and ``needrestart`` do not restart Redis any more, unless ``redis_unattended_upgrades`` is true."
  - "``needrestart`` does not restart a node of Citus any more, unless ``citus_package_hold`` is false."
  - Each run has Sentinels asked without a password, too, as it does instances.
fixed:
  - >-
    ``citus_rotate.yml`` and ``redis_rotate.yml`` give applications no new password while a server is out of reach; they got it, and no server
    took it. While an application is out of reach, the old password is not taken away, as it was.
  - >-
    ``citus_rotate.yml`` accepts the old password for all of ``citus_rotate_seconds`` unless every application was restarted. Applications that
    connect now and then were refused.
  - "``app_env.yml`` also writes the ``.env`` while the machine of the coordinator is out of reach, not only while its server is down."
  - >-
    ``redis_rotate.yml`` refuses a ``--limit`` that leaves out who shares a password. Sentinels got that of a deployment whose servers did not,
    and could not reach them.
  - >-
    A run looks for functions and operators of PostgreSQL where the server has them alone. An application that owned its database could have
    put its own in their place, and have become the superuser by the next run, or the next ``citus_upgrade.yml``. The exporter
    of PostgreSQL does the same.
  - "``redis_rotate.yml`` and ``citus_rotate.yml`` also work where the inventory has no group ``app``."
  - >-
    ``redis_rotate.yml`` accepts the old passwords for all of ``redis_rotate_seconds`` unless every application was restarted, also works with
    ``redis_default_user: off`` and with Sentinels of Redis 6.0, and can be killed at its end, too.
  - A run takes away another password that ``default`` has beside ``redis_password``, as a rotation leaves one that was stopped and taken back.
  - >-
    On a machine without a manager of the network, such as a container, servers could start at boot before the rules of the firewall were
    loaded. And a new version of the toolkit opened the ports for a moment, as it restarted their unit.
