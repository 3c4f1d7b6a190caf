---
added:
  - >-
    app_env - Install ``python3-dotenv`` and, with Citus, ``python3-psycopg2`` on application hosts for the doctor.
    Set ``app_env_doctor_libraries`` to ``false`` to prevent this.
  - doctor - Warn with ``env-not-inspected`` or ``env-database-not-inspected`` if an application host lacks a library.
changed:
  - doctor - Findings and their evidence labels are reworded, and the text report labels remedies ``fix``. Finding IDs are unchanged.
  - app_env - The comments in the ``.env`` file are reworded, so the next run triggers ``app_env_restart`` once.
  - >-
    doctor - Read the ``.env`` file with python-dotenv and connect to the database with psycopg2.
    The codes ``DOCTOR_DATABASE_AUTH_UNSUPPORTED`` and ``DOCTOR_DATABASE_NONCE_MISMATCH`` no longer occur.
  - Backup, cache, certificate and vulnerability metrics are written with ``python3-prometheus-client``, which the roles install on monitored hosts.
fixed:
  - citus - Installing a missing library or pgBackRest no longer upgrades the PostgreSQL and Citus packages.
  - A backup job no longer fails if it cannot write its metrics. It logs ``BACKUP_METRICS_NOT_WRITTEN``.
