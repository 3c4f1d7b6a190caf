---
changed:
  - >-
    `DATABASE_URL` has the login `cistern-data`, which reads and writes all tables and defines nothing. It had the database's owner, who can become the
    superuser through Citus. **Upgrade step:** run `cistern.core.citus` or `cistern.core.site`, and then set `app_env_database_user`, either to
    `cistern-data`, with migrations as in `docs/applications/migrations.md`, or to the value of `citus_user`, which keeps the present URL. Until then,
    `cistern.core.app_env` and `cistern.core.citus_rotate` stop with `APP_ENV_DATABASE_USER_REQUIRED`, and the application keeps working.
    After a switch to `cistern-data`, rotate `citus_password`, which the application has had.
  - The `read_write` users of `citus_users` can also truncate tables and set sequences.
security:
  - >-
    Any login could change Citus's metadata and run commands on other nodes. The next run restricts Citus's administrative functions, and `CREATE` in
    the schema `public`, to the database's owner, without a restart. If another role of yours distributes tables, grant it the owner's role. That also applies
    to the views `citus_tables` and `citus_stat_activity`. New roles of your own need a grant for temporary tables and large objects.
added:
  - An application can share the machine of a Citus coordinator without high availability. Its `DATABASE_URL` then uses the Unix socket.
fixed:
  - A Citus restore brings Cistern's own roles up to date before it admits clients. PgBouncer's clients could be locked out until the standbys were copied.
