hosts: {c: {says: {citus_user: pg_app}}}
errors:
  - [CITUS_NAME_RESERVED, citus_user, pg_app, '[c]']
