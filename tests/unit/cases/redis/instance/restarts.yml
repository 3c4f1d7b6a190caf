comment_change_in_unit_needs_no_restart:
  spec: {files: [{path: /etc/systemd/system/x.d/cistern.conf, content: "# new\nu", owner: root, group: root, mode: '0644', needs_restart: true}]}
  steps:
    - [FILE_WRITE, /etc/systemd/system/x.d/cistern.conf]
    - [UNIT_DAEMON_RELOAD]

raises_maxclients_up_to_open_file_limit_without_restart:
  # Redis reserves 32 of the 65535 file descriptors.
  state: {wanted: {maxclients: '65503'}}
  steps:
    - [REDIS_SET_CONFIG, [maxclients, 10000, 65503]]
    - [FILE_WRITE, /etc/redis/redis.conf]

raises_maxclients_without_restart:
  state: {wanted: {maxclients: '20000'}}
  steps:
    - [REDIS_SET_CONFIG, [maxclients, 10000, 20000]]
    - [FILE_WRITE, /etc/redis/redis.conf]

reports_pending_restart_when_restart_is_disabled:
  spec: {phase: change}
  state: {wanted: {databases: '32', maxmemory: '1'}}
  steps:
    - [REDIS_SET_CONFIG, [maxmemory, 256mb, 1]]
    - [FILE_WRITE, /etc/redis/redis.conf]
    - [REDIS_RESTART_PENDING, redis-server.service, [databases, 16, 32]]

restart_policy_drop_in_needs_only_daemon_reload:
  # systemd applies the restart policy without a restart of the server.
  spec:
    files:
      - {path: /etc/systemd/system/x.d/cistern-restart.conf, content: new, owner: root, group: root, mode: '0644', needs_daemon_reload: true}
  state:
    files:
      /etc/systemd/system/x.d/cistern-restart.conf: {kind: file, mtime: 300, text: old, owner: root, group: root, mode: '0644'}
  steps:
    - [FILE_WRITE, /etc/systemd/system/x.d/cistern-restart.conf]
    - [UNIT_DAEMON_RELOAD]

restarts_after_binary_was_replaced:
  # For example a patched package of the same Redis version.
  state: {unit: {replaced: its program}}
  steps:
    - [UNIT_RESTART, redis-server.service, its program]

restarts_after_package_upgrade:
  state: {version: 8.0.2, wanted: {new-directive: '1'}, on_disk: {new-directive: '1'}}
  steps:
    - [UNIT_RESTART, redis-server.service, [version, 7.0.15, 8.0.2]]

restarts_after_removing_unit_drop_in:
  spec: {files: [{path: /etc/systemd/system/x.d/cistern.conf, content: u, owner: root, group: root, mode: '0644', needs_restart: true, absent: true}]}
  steps:
    - [FILE_REMOVE, /etc/systemd/system/x.d/cistern.conf]
    - [UNIT_DAEMON_RELOAD]
    - [UNIT_RESTART, redis-server.service, /etc/systemd/system/x.d/cistern.conf]

restarts_after_unit_change:
  state: {files: {/etc/systemd/system/x.d/cistern.conf: {text: other}}}
  steps:
    - [FILE_WRITE, /etc/systemd/system/x.d/cistern.conf]
    - [UNIT_DAEMON_RELOAD]
    - [UNIT_RESTART, redis-server.service, /etc/systemd/system/x.d/cistern.conf]

restarts_for_immutable_setting:
  state: {wanted: {databases: '32'}}
  steps:
    - [FILE_WRITE, /etc/redis/redis.conf]
    - [UNIT_RESTART, redis-server.service, [databases, 16, 32]]

restarts_for_renamed_command:
  # A renamed command is detected from the command names of the running server.
  state: {wanted: {rename-command: get set}}
  steps:
    - [FILE_WRITE, /etc/redis/redis.conf]
    - [UNIT_RESTART, redis-server.service, rename-command]

restarts_when_maxclients_exceeds_open_file_limit:
  # LimitNOFILE grows with maxclients, but a running process keeps its limit.
  state: {wanted: {maxclients: '100000'}, files: {/etc/systemd/system/x.d/cistern.conf: {text: less}}}
  steps:
    - [FILE_WRITE, /etc/systemd/system/x.d/cistern.conf]
    - [UNIT_DAEMON_RELOAD]
    - [FILE_WRITE, /etc/redis/redis.conf]
    - [UNIT_RESTART, redis-server.service, [maxclients, 10000, 100000], /etc/systemd/system/x.d/cistern.conf]

restarts_when_maxclients_exceeds_open_file_limit_by_one:
  state: {wanted: {maxclients: '65504'}}
  steps:
    - [FILE_WRITE, /etc/redis/redis.conf]
    - [UNIT_RESTART, redis-server.service, [maxclients, 10000, 65504]]

refuses_maxclients_that_a_later_drop_in_would_lower_at_the_next_start:
  state: {unit: {open_files_limit: 4096}}
  refused: [REDIS_MAXCLIENTS_TOO_HIGH, 10000, 4096, 4064]

resumes_command_rename_interrupted_before_restart:
  state: {wanted: {rename-command: get set}, on_disk: {rename-command: get set}}
  steps:
    - [UNIT_RESTART, redis-server.service, rename-command]

resumes_immutable_change_interrupted_before_restart:
  state: {wanted: {databases: '32'}, on_disk: {databases: '32'}, files: {/etc/redis/redis.conf: {mtime: 300}}}
  steps:
    - [UNIT_RESTART, redis-server.service, [databases, 16, 32]]

resumes_unit_change_interrupted_before_restart:
  state: {files: {/etc/systemd/system/x.d/cistern.conf: {mtime: 300}}, unit: {needs_daemon_reload: true}}
  steps:
    - [UNIT_DAEMON_RELOAD]
    - [UNIT_RESTART, redis-server.service, /etc/systemd/system/x.d/cistern.conf]

runs_pending_daemon_reload:
  state: {unit: {needs_daemon_reload: true}}
  steps:
    - [UNIT_DAEMON_RELOAD]

unit_file_written_at_process_start_needs_no_restart:
  state: {files: {/etc/systemd/system/x.d/cistern.conf: {mtime: 200}}}
  steps: []
