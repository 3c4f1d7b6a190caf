converged_redis_6_0_needs_no_steps:
  state: {version: 6.0.16, running_version: 6.0.16, options: {sentinel-pass: ''}, settings: {bind: [10.0.0.1, 127.0.0.1]}}
  steps: []
  notes:
    - [SENTINEL_CLIENTS_UNRESTRICTED, redis_sentinel_password]

redis_6_0_feature_limits_apply_until_restart_after_upgrade:
  # The running version counts, not the installed one.
  spec: {users: [{name: cistern-exporter, rules: +ping}]}
  state:
    version: 7.0.15
    running_version: 6.0.16
    options: {sentinel-pass: ''}
    settings: {bind: [10.0.0.1, 127.0.0.1]}
  steps:
    - [UNIT_RESTART, redis-sentinel.service, [version, 6.0.16, 7.0.15]]
  phases: [restart]
  notes:
    - [SENTINEL_CLIENTS_UNRESTRICTED, redis_sentinel_password]
    - [SENTINEL_ACL_UNSUPPORTED, 6.0.16, cistern-exporter]

redis_6_0_ignores_announce_hostnames:
  # Sentinel 6.0 does not support the setting, and this deployment does not need it.
  state:
    version: 6.0.16
    running_version: 6.0.16
    options: {sentinel-pass: '', announce-hostnames: 'yes'}
    settings: {bind: [10.0.0.1, 127.0.0.1]}
  steps: []
  notes:
    - [SENTINEL_CLIENTS_UNRESTRICTED, redis_sentinel_password]

redis_6_0_refuses_anonymous_discovery:
  spec: {password: ''}
  state: {version: 6.0.16, running_version: 6.0.16}
  refused: [SENTINEL_ANONYMOUS_UNSUPPORTED, redis_sentinel_anonymous_discovery]
  notes:
    - SENTINEL_CLIENTS_UNRESTRICTED

redis_6_0_refuses_hostnames:
  spec: {conf: {content: "sentinel resolve-hostnames yes\n"}}
  state: {version: 6.0.16, running_version: 6.0.16}
  refused: [SENTINEL_HOSTNAMES_UNSUPPORTED, 6.0.16, redis_address]
  notes:
    - [SENTINEL_CLIENTS_UNRESTRICTED, redis_sentinel_password]

redis_6_0_refuses_to_log_password_to_journal:
  spec: {conf: {content: "port 26379\nlogfile \"\"\n"}}
  state: {version: 6.0.16, running_version: 6.0.16, monitors: {cache: {auth-pass: old}}}
  refused: [SENTINEL_LOG_FILE_REQUIRED, redis_password, cache, redis_sentinel_log_file]
  notes:
    - [SENTINEL_CLIENTS_UNRESTRICTED, redis_sentinel_password]

redis_6_0_restarts_for_global_settings:
  state:
    version: 6.0.16
    running_version: 6.0.16
    default: {passwords: [0ld]}
    options: {announce-ip: ''}
    settings: {bind: [10.0.0.1, 127.0.0.1]}
    monitors: {cache: {quorum: '1'}}
  steps:
    - [SENTINEL_SET_CONFIG, [cache, quorum, 1, 2]]
    - [UNIT_RESTART, redis-sentinel.service, [announce-ip, '""', 10.0.0.1], [requirepass, (hidden), (hidden)]]
  phases: [change, restart]
  notes:
    - [SENTINEL_CLIENTS_UNRESTRICTED, redis_sentinel_password]

redis_6_0_restarts_to_bind_loopback_last:
  # Sentinel 6.0 connects from its first bind address, and cannot reach peers from the loopback address.
  state: {version: 6.0.16, running_version: 6.0.16, options: {sentinel-pass: ''}}
  steps:
    - [UNIT_RESTART, redis-sentinel.service, [bind, 127.0.0.1 10.0.0.1, 10.0.0.1 127.0.0.1]]
  phases: [restart]
  notes:
    - [SENTINEL_CLIENTS_UNRESTRICTED, redis_sentinel_password]

redis_6_0_skips_acl_users:
  spec: {users: [{name: cistern-exporter, rules: +ping}]}
  state: {settings: {bind: [10.0.0.1, 127.0.0.1]}, version: 6.0.16, running_version: 6.0.16}
  steps: []
  notes:
    - [SENTINEL_CLIENTS_UNRESTRICTED, redis_sentinel_password]
    - [SENTINEL_ACL_UNSUPPORTED, 6.0.16, cistern-exporter]

shares_login_with_redis_6_0_peer:
  state: {peers: [{name: old, has_acl: false, accepts: false, uses: false}]}
  steps:
    - SENTINEL_SHARE_LOGIN
    - [SENTINEL_SET_CONFIG, [sentinel-user, cistern-admin, '""'], [sentinel-pass, (hidden), (hidden)]]
  phases: [change, rotate]
  notes:
    - [SENTINEL_CLIENTS_UNRESTRICTED, old, redis_sentinel_password]
