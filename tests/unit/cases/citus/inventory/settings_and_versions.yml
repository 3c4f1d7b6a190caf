accepts_maximum_client_connections:
  common: {citus_max_client_connections: 10000}
  hosts: {c: null, w: null}

accepts_minimum_client_connections:
  common: {citus_max_client_connections: 1}
  hosts: {c: null, w: null}

accepts_setting_removed_in_later_citus:
  common: {citus_version: '13.0.5'}
  hosts: {c: {says: {citus_config: {citus.gone_setting: 1}}}}

accepts_unknown_future_citus_version:
  # The supported PostgreSQL versions are unknown, so the package's dependencies decide.
  common: {postgresql_version: '29', citus_version: '25.0'}
  hosts: {c: }

accepts_any_postgresql_without_citus_version:
  common: {postgresql_version: '29'}
  hosts: {c: }

ignores_unused_apt_repository:
  # The variable can stay in the inventory while packages come from another source.
  common: {postgresql_package_source: pgdg, postgresql_apt_repository: {uri: 'http://x'}}
  hosts: {c: }

rejects_apt_components_given_as_string:
  common: {citus_apt_repository: {uri: 'http://y', suite: noble, components: 5, key: k}}
  hosts: {c: }
  errors:
    - [VAR_WRONG_TYPE, citus_apt_repository, components, '[c]']

rejects_incomplete_apt_repositories:
  common:
    postgresql_package_source: repository
    postgresql_apt_repository: {uri: 'http://x', suite: noble}
    citus_apt_repository: {uri: 'http://y', suit: noble, components: [main], key: ''}
  hosts: {c: null, w: null}
  errors:
    - [VAR_UNKNOWN_KEY, citus_apt_repository, suit, suite]
    - [VAR_MISSING_KEY, postgresql_apt_repository, 'components, key']
    - [VAR_MISSING_KEY, citus_apt_repository, 'suite, key']

rejects_invalid_setting_names:
  hosts: {c: {says: {citus_config: {TimeZone: UTC, 'work-mem': 4MB, 1: 2, Port: 5433}}}}
  errors:
    - [VAR_YAML_KEY_NOT_STRING, citus_config, 1, '[c]']
    - [CITUS_SETTING_NAME_INVALID, TimeZone, citus_config, timezone, '[c]']
    - [CITUS_SETTING_NAME_INVALID, work-mem, citus_config, '[c]']
    - [CITUS_SETTING_NAME_INVALID, 1, citus_config, '[c]']
    - [CITUS_SETTING_NAME_INVALID, Port, citus_config, port, '[c]']

rejects_invalid_setting_values:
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

rejects_managed_settings:
  hosts:
    c:
      says:
        citus_config: {listen_addresses: '*', wal_level: replica}
        citus_group_config: {hba_file: /etc/hba}
        citus_host_config: {citus.local_hostname: me, output_plugin_libraries: citus}
  errors:
    - [CITUS_SETTING_MANAGED, listen_addresses, citus_config, citus_bind, '[c]']
    - [CITUS_SETTING_MANAGED, wal_level, citus_config, '[c]']
    - [CITUS_SETTING_MANAGED, hba_file, citus_group_config, citus_hba, '[c]']
    - [CITUS_SETTING_MANAGED, citus.local_hostname, citus_host_config, citus_address, '[c]']
    - [CITUS_SETTING_MANAGED, output_plugin_libraries, citus_host_config, '[c]']

rejects_postgresql_too_new_for_citus:
  common: {postgresql_version: '18', citus_version: '13.4'}
  hosts: {c: null, w: null}
  errors:
    - [CITUS_POSTGRESQL_UNSUPPORTED, postgresql_version, '13.4', '15, 16, 17', 18, citus_version 14.4]

rejects_postgresql_too_old_for_citus:
  common: {postgresql_version: '14', citus_version: '13.2.1'}
  hosts: {c: }
  errors:
    - [CITUS_POSTGRESQL_UNSUPPORTED, postgresql_version, 13.2.1, '15, 16, 17', 14, citus_version 12.1, '[c]']

rejects_postgresql_unsupported_by_any_citus_series:
  common: {postgresql_version: '13', citus_version: '13.4'}
  hosts: {c: }
  errors:
    - [CITUS_POSTGRESQL_UNSUPPORTED, postgresql_version, '13.4', '15, 16, 17', 13, '[c]']

rejects_setting_of_newer_citus:
  common: {citus_version: '13.0.5'}
  hosts: {c: {says: {citus_config: {citus.enable_stat_counters: true, citus.enable_recurring_outer_join_pushdown: true}}}}
  errors:
    - [CITUS_SETTING_TOO_NEW, citus.enable_stat_counters, citus_config, '13.1', citus_version, 13.0.5, '[c]']
    - [CITUS_SETTING_TOO_NEW, citus.enable_recurring_outer_join_pushdown, citus_config, '13.2', citus_version, 13.0.5, '[c]']

rejects_setting_removed_from_citus:
  common: {citus_version: '13.4'}
  hosts: {c: {says: {citus_config: {citus.gone_setting: 1}}}}
  errors:
    - [CITUS_SETTING_REMOVED, citus.gone_setting, citus_config, '13.1', citus_version, '13.4', '[c]']

rejects_unknown_citus_settings:
  # PostgreSQL rejects unknown names of its own, but accepts any name with the prefix of an extension.
  common: {citus_version: '13.2'}
  hosts: {c: {says: {citus_config: {citus.shard_cuont: 8, columnar.compresion: zstd, citus.zzz: 1, wrok_mem: 4MB, pg_stat_statements.max: 10}}}}
  errors:
    - [CITUS_SETTING_UNKNOWN, citus.shard_cuont, citus_config, citus.shard_count, '[c]']
    - [CITUS_SETTING_UNKNOWN, columnar.compresion, citus_config, columnar.compression, '[c]']
    - [CITUS_SETTING_UNKNOWN, citus.zzz, citus_config, '[c]']

requires_apt_repository_when_selected_as_source:
  common: {postgresql_package_source: repository, citus_apt_repository: {}}
  hosts: {c: }
  errors:
    - [VAR_MISSING_KEY, postgresql_apt_repository, 'uri, suite, components, key', '[c]']

requires_citus_first_in_shared_preload_libraries:
  common: {citus_group_config: {shared_preload_libraries: [citus, auto_explain]}}
  hosts:
    a: {says: {citus_config: {shared_preload_libraries: 'pg_stat_statements, citus'}}}
    b: {says: {citus_config: {shared_preload_libraries: [pg_stat_statements]}}}
    c: {says: {citus_config: {shared_preload_libraries: []}}}
    d: {says: {citus_config: {shared_preload_libraries: }}}
    e: {says: {citus_config: {shared_preload_libraries: 'citus , pg_stat_statements'}}}
  errors:
    - [CITUS_PRELOAD_NOT_FIRST, shared_preload_libraries, citus_config, '[a, b, c, d]']

requires_https_or_a_fingerprint_for_apt_keys:
  hosts:
    c:
      says:
        postgresql_package_source: repository
        postgresql_apt_repository: {uri: 'http://x', suite: y, components: [main], key: 'http://x/key'}
        # Only pins the key of the vendor's repository.
        citus_apt_repository: {fingerprints: [B97B0AFCAA1A47F044F244A07FCC7D46ACCC4CF8]}
  errors:
    - [APT_KEY_INSECURE, postgresql_apt_repository, '[c]']

setting_changes_apply_from_their_exact_citus_series:
  common: {citus_version: '13.1.2'}
  hosts: {c: {says: {citus_config: {citus.enable_stat_counters: true, citus.gone_setting: 1}}}}
  errors:
    - [CITUS_SETTING_REMOVED, citus.gone_setting, citus_config, '13.1', citus_version, 13.1.2, '[c]']

skips_setting_version_check_for_malformed_citus_version:
  hosts: {c: {says: {citus_version: '13', citus_config: {citus.enable_stat_counters: true}}}}
  errors:
    - [VAR_INVALID_FORMAT, citus_version, 13, '[c]']

skips_setting_version_check_for_numeric_citus_version:
  # Settings are only checked against a valid version.
  hosts: {c: {says: {citus_version: 13.2, citus_config: {citus.enable_stat_counters: true}}}}
  errors:
    - [VAR_WRONG_TYPE, citus_version, '13.2', '[c]']

suggests_all_compatible_citus_series:
  common: {postgresql_version: '16', citus_version: '12.0'}
  hosts: {c: }
  errors:
    - [CITUS_POSTGRESQL_UNSUPPORTED, postgresql_version, '12.0', '14, 15', 16, citus_version 12.1, '13.6', '14.4', '[c]']

warns_about_unlisted_settings_of_a_newer_citus:
  hosts: {c: {says: {citus_version: '15.0', postgresql_version: '19', citus_config: {citus.shard_cuont: 8, citus.zzz: 1}}}}
  errors:
    - [CITUS_SETTING_UNKNOWN, citus.shard_cuont, citus.shard_count, '[c]']
  warnings:
    - [CITUS_SETTING_UNKNOWN, citus.zzz, citus_config, '[c]']
