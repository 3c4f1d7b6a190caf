---
# Derived values. See plugins/plugin_utils/model/app_env.py.
__app_env_services: "{{ lookup('cistern.core.spec', 'app_env.services') }}"
__app_env_errors: "{{ lookup('cistern.core.spec', 'app_env.errors') }}"
__app_env_missing_authorities: "{{ lookup('cistern.core.spec', 'app_env.missing_authorities') }}"
__app_env_file: "{{ lookup('cistern.core.spec', 'app_env.file') }}"
__app_env_client: "{{ lookup('cistern.core.spec', 'app_env.certificate') }}"
# Matches a database URL that has the second of the two roles between which password rotation alternates.
__app_env_second_role_pattern: >-
  ^\s*(export\s+)?({{ lookup('cistern.core.spec', 'app_env.database_keys') | join('|') }})=.*//({{ __citus_check.roles[1] }}|cistern-data_b):.*@
# Records the paths to which the role has written secrets, so that it can report a former file.
__app_env_records: /var/lib/cistern-app-env
