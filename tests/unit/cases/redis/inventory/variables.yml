accepts_aof_without_save_points:
  common: {redis_mode: replication, redis_group_config: {save: [], appendonly: true}}
  hosts: {a: {machine: 10.0.0.1}, b: {machine: 10.0.0.2}}

accepts_numbers_at_range_limits:
  hosts:
    a: {says: {redis_port: 1, redis_oom_score_adjust: -1000, redis_memory_headroom_percent: 0}}
    b: {says: {redis_port: 65535, redis_oom_score_adjust: 1000, redis_memory_headroom_percent: 300}}

accepts_renaming_commands_unused_in_standalone_mode:
  hosts: {a: {says: {redis_config: {rename-command: ['SLAVEOF ""', 'FLUSHALL CONFIGURED']}}}}

accepts_valid_standalone_instance:
  hosts: {a: {says: {redis_config: {maxmemory: 1gb, save: [], appendonly: true}, redis_group_config: {timeout: null}}}}

errors_name_the_config_layer_that_takes_effect:
  # Each error is reported once, for the layer with the highest precedence.
  hosts:
    a:
      says:
        redis_config: {tls-port: 6380, tls-cert-file: /c, tls-ca-cert-file: /a}
        redis_group_config: {tls-port: 6381}
        redis_host_config: {rename-command: null, hz: 0}
  errors:
    - [VAR_OUT_OF_RANGE, hz, redis_host_config, [1, 500, 0], '[a]']
    - [TLS_DIRECTIVE_MISSING, tls-port, redis_group_config, tls-key-file, '[a]']

merges_identical_errors_of_several_hosts:
  hosts:
    a: {says: {redis_config: {hz: fast}}}
    b: {says: {redis_config: {hz: fast}}}
  errors:
    - [VAR_WRONG_TYPE, hz, redis_config, fast]

rejects_disabling_config_command:
  hosts: {a: {says: {redis_config: {rename-command: ['CONFIG ""']}}}}
  errors:
    - [REDIS_RENAME_REQUIRED_COMMAND, rename-command, redis_config, CONFIG, '[a]']

rejects_duplicate_instance_name_on_one_machine:
  hosts:
    a: {machine: m}
    b: {machine: m, says: {redis_port: 6380}}
    c: {}
  errors:
    - [REDIS_INSTANCE_NAME_DUPLICATE, redis_instance, "''", m, '[a, b]']

rejects_invalid_choices:
  hosts: {a: {says: {redis_restart_policy: always, redis_mode: sentinal}}}
  errors:
    - [VAR_INVALID_CHOICE, redis_mode, standalone, replication, sentinel, cluster, sentinal, '[a]']
    - [VAR_INVALID_CHOICE, redis_restart_policy, rolling, report, always, '[a]']

rejects_managed_directives:
  hosts: {a: {says: {redis_config: {port: 7000}, redis_host_config: {requirepass: secret, user: [app on]}}}}
  errors:
    - [REDIS_DIRECTIVE_MANAGED, port, redis_config, redis_port, '[a]']
    - [REDIS_DIRECTIVE_MANAGED, requirepass, redis_host_config, redis_password, '[a]']
    - [REDIS_DIRECTIVE_MANAGED, user, redis_host_config, redis_users, '[a]']

rejects_numbers_out_of_range:
  hosts:
    a: {says: {redis_port: 0, redis_oom_score_adjust: -1001, redis_memory_headroom_percent: -1, redis_rotate_grace_seconds: -5}}
    b: {says: {redis_port: 65536, redis_oom_score_adjust: 1001, redis_memory_headroom_percent: 301}}
  errors:
    - [VAR_OUT_OF_RANGE, redis_port, [1, 65535, 0], '[a]']
    - [VAR_OUT_OF_RANGE, redis_oom_score_adjust, [-1000, 1000, -1001], '[a]']
    - [VAR_OUT_OF_RANGE, redis_memory_headroom_percent, [0, 300, -1], '[a]']
    - [VAR_OUT_OF_RANGE, redis_rotate_grace_seconds, [0, 604800, -5], '[a]']
    - [VAR_OUT_OF_RANGE, redis_port, [1, 65535, 65536], '[b]']
    - [VAR_OUT_OF_RANGE, redis_oom_score_adjust, [-1000, 1000, 1001], '[b]']
    - [VAR_OUT_OF_RANGE, redis_memory_headroom_percent, [0, 300, 301], '[b]']

rejects_rename_command_without_new_name:
  # The syntax error takes precedence over the error that CONFIG is required.
  hosts: {a: {says: {redis_config: {rename-command: [CONFIG]}}}}
  errors:
    - [REDIS_RENAME_MALFORMED, rename-command, redis_config, "''", '[a]']

rejects_wrong_types:
  hosts: {a: {says: {redis_bind: '[127.0.0.1]', redis_config: [maxmemory], redis_tune_kernel: maybe}}}
  errors:
    - [VAR_WRONG_TYPE, redis_bind, '[a]']
    - [VAR_WRONG_TYPE, redis_config, '[a]']
    - [VAR_WRONG_TYPE, redis_tune_kernel, maybe, '[a]']

reports_all_errors_together:
  hosts:
    a:
      origins: [redis_port]
      says: {redis_password: short, redis_port: 70000, redis_confg: {}, redis_config: {maxmemroy: 1gb, timeout: -1}}
  errors:
    - [VAR_UNKNOWN, redis_confg, redis_config, '[a]']
    - [VAR_PASSWORD_TOO_SHORT, redis_password, 5, 16, '[a]']
    - [VAR_OUT_OF_RANGE, redis_port, 'hosts.yml:1', [1, 65535, 70000], '[a]']
    - [REDIS_DIRECTIVE_UNKNOWN, maxmemroy, redis_config, maxmemory, '[a]']
    - [VAR_OUT_OF_RANGE, timeout, redis_config, [0, 2147483647, -1], '[a]']

reports_errors_found_by_inspecting_the_host:
  hosts: {a: {observed: {instance: {errors: [{code: FILE_DIRECTORY_INACCESSIBLE, subject: unixsocket in redis_config, problem: /root/s is closed to it}]}}}}
  errors:
    - [FILE_DIRECTORY_INACCESSIBLE, unixsocket, redis_config, /root/s, '[a]']

reports_template_error_in_variable:
  hosts: {a: {templates: {redis_password: "{{ vault_redis_password }}"}}}
  errors:
    - [VAR_TEMPLATE_ERROR, redis_password, vault_redis_password, '[a]']
