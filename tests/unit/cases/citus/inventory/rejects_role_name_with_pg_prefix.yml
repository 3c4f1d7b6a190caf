hosts: {c: {says: {citus_role: pg_app}}}
errors:
  - [CITUS_NAME_RESERVED, citus_role, pg_app, '[c]']
