# Unlike lab/citus.yml, this selects the PostgreSQL version of each host's Debian release.
citus_database: chat
citus_user: chat_app
postgresql_version: "{{ '17' if lab_suite == 'trixie' else '15' }}"
postgresql_package_source: distribution
