check_mode_plans_all_steps_for_new_host:
  # Nothing is installed yet.
  have:
    exists: false
    version: null
    running: null
    versions: {}
    unit: {active: inactive}
    tls: {is_bundle_current: false, renewal: {code: TLS_CERT_MISSING, problem: details}}
    files:
      /etc/ssl/cistern-citus/ca.crt: null
      /etc/postgresql/15/citus/pg_hba.conf: null
      /etc/postgresql/15/citus/pg_ident.conf: null
      /etc/postgresql/15/citus/conf.d/50-cistern.conf: null
  steps:
    - [CITUS_CLUSTER_CREATE, 15/citus, /var/lib/postgresql/15/citus]
    - [TLS_INSTALL_CERTIFICATE, details]
    - [FILE_WRITE, /etc/ssl/cistern-citus/ca.crt]
    - [FILE_WRITE, /etc/postgresql/15/citus/pg_hba.conf]
    - [FILE_WRITE, /etc/postgresql/15/citus/pg_ident.conf]
    - [FILE_WRITE, /etc/postgresql/15/citus/conf.d/50-cistern.conf]
    - [UNIT_START, 15/citus]

converged_node_needs_no_steps:
  steps: []

creates_missing_cluster_on_installed_host:
  # For example after pg_dropcluster. Leftover files are examined again once the cluster exists.
  have:
    exists: false
    running: null
    versions: {}
    unit: {active: inactive}
    files: {/etc/postgresql/15/citus/pg_hba.conf: null, /etc/postgresql/15/citus/pg_ident.conf: null}
  steps:
    - [CITUS_CLUSTER_CREATE, 15/citus, /var/lib/postgresql/15/citus]
    - [FILE_WRITE, /etc/postgresql/15/citus/pg_hba.conf]
    - [FILE_WRITE, /etc/postgresql/15/citus/pg_ident.conf]
    - [UNIT_START, 15/citus]

fixes_file_mode:
  have: {files: {/etc/postgresql/15/citus/pg_hba.conf: {mode: '0644'}}}
  steps:
    - [FILE_WRITE, /etc/postgresql/15/citus/pg_hba.conf]
    - [CITUS_RELOAD_CONFIG, 15/citus]

ignores_setting_of_library_not_yet_loaded:
  # The server does not report the setting, and the file is already correct.
  want: {settings: {citus.shard_count: 64}}
  steps: []

ignores_setting_without_source_file:
  # A setting without a source is the server's default.
  have: {running: {settings: {work_mem: {sourcefile: null}}}}
  steps: []

ignores_undeclared_setting_from_alter_system:
  have: {running: {settings: {jit: {setting: 'off', shown: 'off', pending_restart: false,
                                    sourcefile: /var/lib/postgresql/15/citus/postgresql.auto.conf}}}}
  steps: []

keeps_reporting_pending_restart:
  want: {settings: {max_connections: 200}}
  have: {running: {settings: {max_connections: {pending_restart: true}}}}
  steps:
    - [CITUS_RESTART_PENDING, [15/citus, max_connections, 100, 200]]

path_that_the_running_sandbox_blocks_needs_a_restart:
  have: {blocked_paths: [/srv/exports]}
  steps:
    - [CITUS_RESTART_PENDING, /srv/exports]

refuses_standby_server:
  want: {conf: {content: y}}
  have: {running: {is_standby: true}}
  refused:
    - [CITUS_SERVER_IS_STANDBY, citus]

refuses_tablespace_outside_the_sandbox:
  have: {data_outside: [/mnt/fast]}
  refused:
    - [CITUS_DATA_OUTSIDE_SANDBOX, /mnt/fast, citus_writable_paths]

reloads_after_hba_change:
  want: {files: [{path: /etc/postgresql/15/citus/pg_hba.conf, content: y, owner: postgres, group: postgres, mode: '0640'}]}
  steps:
    - [FILE_WRITE, /etc/postgresql/15/citus/pg_hba.conf]
    - [CITUS_RELOAD_CONFIG, 15/citus]

reloads_for_reloadable_setting:
  want: {settings: {work_mem: 8MB}, conf: {content: y}}
  steps:
    - [FILE_WRITE, /etc/postgresql/15/citus/conf.d/50-cistern.conf]
    - [CITUS_RELOAD_CONFIG, 15/citus]

removed_setting_reverts_to_default:
  want: {conf: {content: y}}
  have:
    new_values: {max_locks_per_transaction: '64'}
    running:
      settings:
        max_locks_per_transaction:
          setting: '256'
          shown: '256'
          pending_restart: false
          sourcefile: /etc/postgresql/15/citus/conf.d/50-cistern.conf
  steps:
    - [FILE_WRITE, /etc/postgresql/15/citus/conf.d/50-cistern.conf]
    - [CITUS_RELOAD_CONFIG, 15/citus]
    - [CITUS_RESTART_PENDING, [15/citus, max_locks_per_transaction, 256]]

removes_absent_file:
  want: {files: [{path: /etc/postgresql/15/citus/pg_hba.conf, content: x, owner: postgres, group: postgres, mode: '0640', absent: true}]}
  steps:
    - [FILE_REMOVE, /etc/postgresql/15/citus/pg_hba.conf]
    - [CITUS_RELOAD_CONFIG, 15/citus]

reports_command_line_override_without_restarting:
  have:
    new_values: {max_connections: '300'}
    running: {settings: {max_connections: {setting: '50', shown: '50', source: command line, sourcefile: null, pending_restart: false}}}
  want: {settings: {max_connections: 300}}
  steps: []
  notes:
    - [CITUS_SETTING_OVERRIDDEN, max_connections, 50, pg_ctl.conf]

reports_pending_restart_after_citus_upgrade:
  # The server refuses distributed queries until it is restarted.
  have: {versions: {citus: ['13.2.1', '13.2.2']}}
  steps:
    - [CITUS_RESTART_PENDING, [15/citus, citus, 13.2.1, 13.2.2]]

reports_pending_restart_when_restart_is_disabled:
  want: {settings: {max_connections: 200}, conf: {content: y}}
  have: {new_values: {max_connections: '200'}}
  steps:
    - [FILE_WRITE, /etc/postgresql/15/citus/conf.d/50-cistern.conf]
    - [CITUS_RELOAD_CONFIG, 15/citus]
    - [CITUS_RESTART_PENDING, [15/citus, max_connections, 100, 200]]

reports_setting_overridden_by_alter_system:
  have: {running: {settings: {work_mem: {shown: 64MB, sourcefile: /var/lib/postgresql/15/citus/postgresql.auto.conf}}}}
  steps: []
  notes:
    - [CITUS_SETTING_OVERRIDDEN, work_mem, 64MB, /var/lib/postgresql/15/citus/postgresql.auto.conf, ALTER SYSTEM RESET work_mem]

reports_setting_overridden_by_other_file:
  have: {running: {settings: {work_mem: {shown: 64MB, sourcefile: /etc/postgresql/15/citus/conf.d/99-local.conf}}}}
  steps: []
  notes:
    - [CITUS_SETTING_OVERRIDDEN, work_mem, 64MB, /etc/postgresql/15/citus/conf.d/99-local.conf]

reports_setting_overridden_by_role:
  have: {running: {settings: {work_mem: {shown: 64MB, source: user, sourcefile: null}}}}
  steps: []
  notes:
    - [CITUS_SETTING_OVERRIDDEN, work_mem, 64MB, postgres, ALTER ROLE postgres RESET work_mem]

reports_settings_overridden_by_database_and_all_roles:
  have:
    running:
      settings:
        work_mem: {shown: 64MB, source: database, sourcefile: null}
        shared_buffers: {shown: 16MB, source: global, sourcefile: null}
  steps: []
  notes:
    - [CITUS_SETTING_OVERRIDDEN, shared_buffers, 16MB, ALTER ROLE ALL RESET shared_buffers]
    - [CITUS_SETTING_OVERRIDDEN, work_mem, 64MB, postgres, ALTER DATABASE postgres RESET work_mem]

restarts_after_postgresql_upgrade:
  want: {phase: restart}
  have: {versions: {postgresql: ['15.19', '15.20']}}
  steps:
    - [UNIT_RESTART, [15/citus, postgresql, '15.19', '15.20']]

restarts_for_setting_pending_in_other_file:
  # postgresql.conf was edited manually. Any restart would apply the change.
  want: {phase: restart}
  have: {running: {settings: {max_files_per_process: {setting: '1000', shown: '1000', pending_restart: true,
                                                      sourcefile: /etc/postgresql/15/citus/postgresql.conf}}}}
  steps:
    - [UNIT_RESTART, [15/citus, max_files_per_process, 1000]]

restarts_for_setting_that_requires_restart:
  want: {settings: {max_connections: 200}, conf: {content: y}, phase: restart}
  have: {new_values: {max_connections: '200'}}
  steps:
    - [FILE_WRITE, /etc/postgresql/15/citus/conf.d/50-cistern.conf]
    - [CITUS_RELOAD_CONFIG, 15/citus]
    - [UNIT_RESTART, [15/citus, max_connections, 100, 200]]

resumes_run_interrupted_before_reload:
  # The server still uses the previous files, including the certificates.
  have: {needs_reload: true}
  steps:
    - [CITUS_RELOAD_CONFIG, 15/citus]

resumes_run_interrupted_before_restart:
  # The server reports the affected settings in pending_restart.
  want: {settings: {max_connections: 200, shared_buffers: 16MB}, phase: restart}
  have: {running: {settings: {max_connections: {pending_restart: true}, shared_buffers: {pending_restart: true}}}}
  steps:
    - [UNIT_RESTART, [15/citus, max_connections, 100, 200, shared_buffers, 8MB, 16MB]]

same_value_in_other_unit_needs_no_restart:
  # 8192kB equals the running value, so only the file changes.
  want: {settings: {shared_buffers: 8192kB}, conf: {content: y}, phase: restart}
  have: {new_values: {shared_buffers: '1024'}}
  steps:
    - [FILE_WRITE, /etc/postgresql/15/citus/conf.d/50-cistern.conf]
    - [CITUS_RELOAD_CONFIG, 15/citus]

starts_stopped_server:
  have: {running: null, versions: {}, unit: {active: inactive}}
  steps:
    - [UNIT_START, 15/citus]

starts_stopped_server_instead_of_restarting_it:
  want: {phase: restart, files: [{path: /etc/postgresql/15/citus/pg_hba.conf, content: x, owner: postgres, group: postgres, mode: '0640', absent: true}]}
  have: {running: null, versions: {postgresql: ['15.19', '15.20']}, new_values: {max_connections: '200'}}
  steps:
    - [FILE_REMOVE, /etc/postgresql/15/citus/pg_hba.conf]
    - [UNIT_START, 15/citus]

writes_files_before_starting_failed_server:
  want: {settings: {max_connections: 200}, conf: {content: y}, phase: restart}
  have: {running: null, versions: {}, unit: {active: failed}}
  steps:
    - [FILE_WRITE, /etc/postgresql/15/citus/conf.d/50-cistern.conf]
    - [UNIT_START, 15/citus]

refuses_another_locale_for_an_existing_database:
  want: {database: {locale: en_US.UTF-8}}
  have: {database: {exists: true, locale: C.UTF-8}, has_locale: false, missing_packages: [locales-all]}
  refused:
    - [CITUS_LOCALE_CHANGED, en_US.UTF-8, C.UTF-8, db1]

refuses_locale_that_no_package_provides:
  want: {database: {locale: en_UX.UTF-8}}
  have: {has_locale: false}
  refused:
    - [CITUS_LOCALE_UNKNOWN, en_UX.UTF-8, db1]

accepts_locale_whose_package_is_still_missing:
  want: {database: {locale: en_US.UTF-8}}
  have: {database: {exists: true, locale: en_US.UTF-8}, has_locale: false, missing_packages: [locales-all]}
  steps: []
