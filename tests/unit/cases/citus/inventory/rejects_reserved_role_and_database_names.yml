# The superuser would get the application's password, and `all` is a keyword in pg_hba.conf.
hosts: {c: {says: {citus_user: postgres, citus_database: all}}}
errors:
  - [CITUS_NAME_RESERVED, citus_user, postgres, '[c]']
  - [CITUS_NAME_RESERVED, citus_database, all, '[c]']
