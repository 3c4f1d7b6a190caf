hosts: {c: {says: {citus_config: {citus.gone_setting: 1}}}}
errors:
  - [CITUS_SETTING_REMOVED, citus.gone_setting, citus_config, '13.1', citus_version, '13.4', '[c]']
