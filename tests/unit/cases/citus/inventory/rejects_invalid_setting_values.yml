hosts:
  c:
    says:
      citus_config: {search_path: {a: b}, log_line_prefix: "a\nb", temp_tablespaces: [a, [b]], archive_command: null,
                     work_mem: 2026-01-01, port: }
errors:
  - [VAR_YAML_UNQUOTED_DATE, citus_config, work_mem, '[c]']
  - [CITUS_SETTING_VALUE_INVALID, search_path, citus_config, '[c]']
  - [CITUS_SETTING_VALUE_INVALID, log_line_prefix, citus_config, '[c]']
  - [CITUS_SETTING_VALUE_INVALID, temp_tablespaces, citus_config, '[c]']
  - [CITUS_SETTING_VALUE_INVALID, work_mem, citus_config, '[c]']
  - [CITUS_SETTING_MANAGED, port, citus_config, citus_port, '[c]']
