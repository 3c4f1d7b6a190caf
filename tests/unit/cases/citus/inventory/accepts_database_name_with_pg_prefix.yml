# PostgreSQL reserves the prefix for roles, but not for databases.
hosts: {c: {says: {citus_database: pg_app}}}
