# The supported PostgreSQL versions are unknown, so the package's dependencies decide.
common: {postgresql_version: '19', citus_version: '15.0'}
hosts: {c: }
