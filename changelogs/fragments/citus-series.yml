---
changed:
  - >-
    ``citus_version`` is empty by default. A new cluster gets the newest Citus series in its repository, instead of 13.4. An existing cluster keeps
    its series, also on new nodes, until ``cistern.core.citus_upgrade`` runs with another ``citus_version``. Citus 13.4 lacks the fix for CVE-2026-15741.
  - >-
    The doctor reports updates of Patroni, etcd, PgBouncer, pgBackRest, restic, HAProxy, the exporters, Prometheus and Alertmanager, and also inspects
    its monitoring hosts. Newer series of Redis and Citus, and newer major versions of PostgreSQL, are notes.
  - >-
    A new release of the installed series is a warning of the doctor if its repository has no security suite, as with the vendors' repositories.
    It fails ``doctor_strict``.
fixed:
  - >-
    ``cistern.core.citus_restore`` restores a backup of an older Citus series, and updates the extension. It refuses a backup that the installed
    series cannot open before it replaces any data (``RESTORE_CITUS_MISMATCH``).
  - >-
    ``cistern.core.citus_upgrade`` refuses a downgrade to an older series, resolves prepared transactions before it updates the
    extension, and calls ``citus_finish_citus_upgrade()``.
  - >-
    ``cistern.core.citus_restart`` also restarts Patroni after an update of its package.
