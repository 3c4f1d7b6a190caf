comment_change_in_unit_needs_no_restart:
  spec:
    files:
      - {path: /etc/x.d/cistern.conf, content: "# why\nu", owner: root, group: root, mode: '0644', needs_restart: true}
  steps:
    - [FILE_WRITE, /etc/x.d/cistern.conf]
    - UNIT_DAEMON_RELOAD

converged_sentinel_needs_no_steps:
  steps: []
  observed: []

deletes_removed_hook_script_after_restart:
  state:
    monitors: {cache: {notification-script: /usr/local/lib/cistern/hook}}
    files: {/usr/local/lib/cistern/hook: {kind: file, text: x, owner: root, group: root, mode: '0755', mtime: 1}}
  steps:
    - [UNIT_RESTART, redis-sentinel.service, [cache, notification-script, /usr/local/lib/cistern/hook, '""']]
    - [FILE_REMOVE, /usr/local/lib/cistern/hook]
  phases: [restart, finish]

edits_config_of_stopped_sentinel_before_start:
  state:
    unit: {active: inactive}
    running_version: null
    settings: {port: ['26380']}
    default: {passwords: [0ld]}
    monitors: {cache: {quorum: '1'}}
  steps:
    - [SENTINEL_EDIT_CONFIG, /etc/redis/sentinel.conf, [port, 26380, 26379], [requirepass, (hidden), (hidden)]]
    - [UNIT_START, redis-sentinel.service]
    - [SENTINEL_SET_CONFIG, [cache, quorum, 1, 2]]
  observed: [cache]

failed_peer_defers_restart:
  spec:
    failed_hosts: [arbiter]
    deployments: [{name: cache, nodes: [], sentinels: [{host: arbiter}], quorum: 2, auth_pass: open, settings: {}}]
  state: {is_written_by_cistern: false}
  steps: []

first_run_configures_and_starts_sentinel:
  state:
    files: {/etc/redis/sentinel.conf: null, /etc/x.d/cistern.conf: null}
    unit: {active: inactive, enabled: disabled, pid: 0, started: 0}
    text: null
    is_written_by_cistern: false
    is_new: true
    running_version: null
    settings: {}
    monitors: {}
    known: {}
    default: {passwords: []}
  steps:
    - [FILE_WRITE, /etc/x.d/cistern.conf]
    - UNIT_DAEMON_RELOAD
    - [FILE_WRITE, [/etc/redis/sentinel.conf, cache, 10.0.0.2 6379, 2]]
    - [UNIT_START, redis-sentinel.service]
    - [UNIT_ENABLE, redis-sentinel.service]
  observed: [cache]

fixes_file_mode_and_enables_unit:
  state: {files: {/etc/redis/sentinel.conf: {mode: '0644'}}, unit: {enabled: disabled}}
  steps:
    - [FILE_SET_PERMISSIONS, /etc/redis/sentinel.conf]
    - [UNIT_ENABLE, redis-sentinel.service]

fixes_file_mode_before_start:
  state: {unit: {active: inactive}, running_version: null, files: {/etc/redis/sentinel.conf: {mode: '0644'}}}
  steps:
    - [FILE_SET_PERMISSIONS, /etc/redis/sentinel.conf]
    - [UNIT_START, redis-sentinel.service]

ignores_order_of_bind_addresses:
  state: {settings: {bind: [10.0.0.1, 127.0.0.1]}}
  steps: []

removed_setting_reverts_to_default:
  state: {monitors: {cache: {master-reboot-down-after-period: '5000'}}}
  steps:
    - [SENTINEL_SET_CONFIG, [cache, master-reboot-down-after-period, 5000, 0]]

restart_applies_bind_and_announce_ip_together:
  state: {settings: {bind: [127.0.0.1, 10.0.0.9]}, options: {announce-ip: 10.0.0.9}}
  steps:
    - [UNIT_RESTART, redis-sentinel.service, [bind, 127.0.0.1 10.0.0.9, 127.0.0.1 10.0.0.1], [announce-ip, 10.0.0.9, 10.0.0.1]]
  phases: [restart]

restart_applies_port_and_announce_port_together:
  state: {settings: {port: ['26380']}, options: {announce-port: '26380'}}
  steps:
    - [UNIT_RESTART, redis-sentinel.service, [port, 26380, 26379], [announce-port, 26380, 26379]]
  phases: [restart]
  observed: [cache]

restarts_after_binary_was_replaced:
  state: {unit: {replaced: /usr/bin/redis-sentinel}}
  steps:
    - [UNIT_RESTART, redis-sentinel.service, /usr/bin/redis-sentinel]
  phases: [restart]
  observed: [cache]

restarts_after_package_upgrade:
  state: {version: 8.0.2}
  steps:
    - [UNIT_RESTART, redis-sentinel.service, [version, 7.0.15, 8.0.2]]
  phases: [restart]

restarts_for_new_hook_script:
  spec:
    hooks: {notification-script: /usr/local/lib/cistern/hook}
    files:
      - {path: /etc/x.d/cistern.conf, content: more, owner: root, group: root, mode: '0644', needs_restart: true}
      - {path: /usr/local/lib/cistern/hook, content: x, owner: root, group: root, mode: '0755'}
  steps:
    - [FILE_WRITE, /etc/x.d/cistern.conf]
    - [FILE_WRITE, /usr/local/lib/cistern/hook]
    - UNIT_DAEMON_RELOAD
    - [UNIT_RESTART, redis-sentinel.service, [cache, notification-script, '""', /usr/local/lib/cistern/hook], /etc/x.d/cistern.conf]
  phases: [change, restart]

restarts_for_setting_missing_from_file:
  state: {settings: {logfile: null}}
  steps:
    - [UNIT_RESTART, redis-sentinel.service, [logfile, '""', /var/log/redis/redis-sentinel.log]]
  phases: [restart]

restarts_sentinel_running_with_packaged_config:
  state: {is_written_by_cistern: false, is_new: true}
  steps:
    - [UNIT_RESTART, redis-sentinel.service, /etc/redis/sentinel.conf]
  phases: [restart]
  observed: [cache]

restarts_when_unit_file_is_newer_than_process:
  state: {files: {/etc/x.d/cistern.conf: {mtime: 201}}}
  steps:
    - [UNIT_RESTART, redis-sentinel.service, /etc/x.d/cistern.conf]
  phases: [restart]

runs_pending_daemon_reload:
  state: {unit: {needs_daemon_reload: true}}
  steps:
    - UNIT_DAEMON_RELOAD

sandbox_drop_in_needs_only_daemon_reload:
  # The sandbox takes effect at the next start.
  spec:
    files:
      - {path: /etc/x.d/cistern-sandbox.conf, content: new, owner: root, group: root, mode: '0644', needs_daemon_reload: true}
  state:
    files:
      /etc/x.d/cistern-sandbox.conf: {kind: file, mtime: 300, text: old, owner: root, group: root, mode: '0644'}
  steps:
    - [FILE_WRITE, /etc/x.d/cistern-sandbox.conf]
    - UNIT_DAEMON_RELOAD

sets_announce_ip_and_hostname_resolution_live:
  state: {options: {announce-ip: 10.0.0.9, resolve-hostnames: 'yes'}}
  steps:
    - [SENTINEL_SET_CONFIG, [announce-ip, 10.0.0.9, 10.0.0.1], [resolve-hostnames, 'yes', 'no']]

sets_hostnames_live_and_restarts_for_port:
  # announce-port changes together with the port, at the restart.
  state: {settings: {port: ['26380']}, options: {announce-port: '26380', announce-hostnames: 'yes'}}
  steps:
    - [SENTINEL_SET_CONFIG, [announce-hostnames, 'yes', 'no']]
    - [UNIT_RESTART, redis-sentinel.service, [port, 26380, 26379], [announce-port, 26380, 26379]]
  phases: [change, restart]

starts_stopped_sentinel:
  state: {unit: {active: inactive}, running_version: null}
  steps:
    - [UNIT_START, redis-sentinel.service]

switches_to_tls_by_restart_in_separate_phase:
  # Nothing changes live: the restart writes the TLS ports of all known members to sentinel.conf.
  spec:
    conf:
      content: |
        bind 127.0.0.1 10.0.0.1
        port 0
        protected-mode yes
        dir /var/lib/redis
        logfile /var/log/redis/redis-sentinel.log
        tls-port 27379
        tls-replication yes
        sentinel announce-ip 10.0.0.1
        sentinel announce-port 27379
        sentinel resolve-hostnames no
        sentinel announce-hostnames no
    deployments:
      - name: cache
        quorum: 2
        auth_pass: open
        settings: {down-after-milliseconds: "5000", failover-timeout: "60000", parallel-syncs: "1"}
        nodes: [{host: b, address: 10.0.0.2, port: 7379, other: 10.0.0.2 6379}]
  state:
    # Raised to one day, so that the Sentinel does not reconfigure replicas that already use TLS.
    monitors: {cache: {ip: 10.0.0.2, port: "6379", failover-timeout: "86400000"}}
  steps:
    - [UNIT_RESTART, redis-sentinel.service, [port, 26379, 0], [tls-port, '""', 27379], [tls-replication, '""', 'yes'], [announce-port, 26379, 27379]]
  phases: [move]
  observed: [cache]

unit_file_written_at_process_start_needs_no_restart:
  state: {files: {/etc/x.d/cistern.conf: {mtime: 200}}}
  steps: []
