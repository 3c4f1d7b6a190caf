---
before_upgrade:
  - >-
    Citus now repeats `SET LOCAL`, `SET TRANSACTION` and `RESET` on the workers. A query string that has one of them together with a statement on a
    distributed table now fails. Send them separately (`docs/applications/compatibility.md`), or set `citus.propagate_set_commands: none` in
    `citus_config`.
  - With `citus_ha`, list the unlogged tables that scheduled runs may empty in `citus_disposable_tables`.
  - If you granted `cistern-read-only` or `cistern-read-write` to a role of your own, name that role in a `citus_hba` rule, or it loses its login.
  - Add `-e citus_restore_replaces_source=true` to a disaster recovery procedure that uses `citus_restore_backup`.
after_upgrade:
  - >-
    If `SHOW timezone` on Citus is not UTC and your framework uses UTC, as Django and Rails do, set `timezone: UTC` in `citus_config`. Workers ignore
    a session's time zone.
changed_defaults:
  - "`citus.propagate_set_commands` is `local`, so that a row-level security policy on a distributed table sees `SET LOCAL`."
  - A new Citus cluster uses the time zone UTC, and a new node the zone of the others.
  - "`client_connection_check_interval` is 2 s, which ends the statement of a killed client. `autovacuum_work_mem` is 1/64 of the memory, from 64 MB to 1 GB."
  - A primary and its standbys get the WAL limits of the smallest volume among them.
  - PgBouncer gives one role `citus_max_client_connections` sessions, instead of 20 fewer.
  - "`pause_workers` in `citus_backup` is true, so that a restore point never has half of a transaction that started on a worker."
added:
  - Runs and the doctor report a table whose row-level security has no policy for the application's login (`CITUS_ROWS_HIDDEN`).
  - A guide to tenants with row-level security, and a trigger that prevents the half commit of a plain and a distributed table.
changed:
  - "`app_env` refuses another database login that would lose rows, settings or objects, until you confirm it (`APP_ENV_LOGIN_LOSES_ACCESS`)."
  - >-
    With `citus_ha`, a planned switchover, restart, reboot, patch or upgrade needs consent to empty unlogged tables (`CITUS_UNLOGGED_TABLES_EMPTIED`).
    A restore names the tables that come back empty.
  - A copy from `citus_restore_backup` has inactive pg_cron jobs, and no logins for foreign servers or subscriptions.
  - A user that is deleted from `citus_users` loses its login and its sessions. While it is connected, that needs a confirmation.
fixed:
  - "`citus_restore_to=latest` no longer brings back the data that the last restore replaced."
  - Runs no longer recommend `undistribute_table()` for undeclared tables, and other messages state which objects it drops.
  - Two restore commands at the same time, also in check mode, no longer make one of them fail.
  - The doctor no longer reports a failed query if a tenant policy needs a setting.
