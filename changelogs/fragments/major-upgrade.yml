---
fixed:
  - >-
    A major PostgreSQL upgrade finishes with ``synchronous_mode_strict``. It copies the standbys before ``vacuumdb`` collects the statistics, and its
    estimate includes the time without failover.
  - >-
    A major upgrade refuses to lose objects that were created in ``pg_catalog``, and prints the statements that move them
    (``CITUS_UPGRADE_CATALOG_OBJECTS``).
  - >-
    A major upgrade keeps your own configuration files and systemd drop-ins, also on standbys. If you have upgraded before, copy the drop-ins
    and each standby's ``conf.d`` files from the old version, and run ``cistern.core.citus_restart``.
  - >-
    A hung ``pg_upgrade`` or shutdown ends after 5 minutes without progress, and the major upgrade rolls back (``CITUS_UPGRADE_STALLED``).
    ``CITUS_UPGRADE_INCOMPLETE`` states whether a rerun rolls back or finishes.
  - >-
    A Citus restore no longer fails with ``RESTORE_JOURNAL_INVALID`` after a major upgrade or a move of ``citus_data_dir``.
    An undo of a restore from before either is refused, and so is a major upgrade during an unfinished restore.
  - >-
    The rehearsal of a major upgrade no longer fails on some schemas because one of Citus's own objects "does not exist".
changed:
  - >-
    ``cistern.core.citus_upgrade`` corrects the roles' settings and privileges before clients can use the new version of PostgreSQL or Citus.
