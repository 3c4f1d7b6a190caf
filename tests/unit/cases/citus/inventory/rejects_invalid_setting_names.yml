hosts: {c: {says: {citus_config: {TimeZone: UTC, 'work-mem': 4MB, 1: 2, Port: 5433}}}}
errors:
  - [VAR_YAML_KEY_NOT_STRING, citus_config, 1, '[c]']
  - [CITUS_SETTING_NAME_INVALID, TimeZone, citus_config, timezone, '[c]']
  - [CITUS_SETTING_NAME_INVALID, work-mem, citus_config, '[c]']
  - [CITUS_SETTING_NAME_INVALID, 1, citus_config, '[c]']
  - [CITUS_SETTING_NAME_INVALID, Port, citus_config, port, '[c]']
