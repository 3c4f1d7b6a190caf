---
# The variables are documented in meta/argument_specs.yml.

# This variable has the same name as the role.
app_env: {}  # noqa: var-naming[no-role-prefix]
app_env_deployment: ''
app_env_primary: ''
app_env_redis_user: ''
app_env_redis_database: ''
app_env_path: /srv/app/.env
app_env_owner: ''
app_env_group: ''
app_env_restart: ''
app_env_database_urls: {DATABASE_URL: libpq}
app_env_database_user: ''
app_env_migration_owner: root
app_env_database_sslmode: verify-full
app_env_doctor_libraries: true
