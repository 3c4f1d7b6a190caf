clears_undeclared_auth_user:
  state: {monitors: {cache: {auth-user: app}}}
  steps:
    - [SENTINEL_SET_CONFIG, [cache, auth-user, app, '""']]
  observed: [cache]

creates_new_service_user:
  state: {wanted_users: {user cistern-exporter: '#1 +ping on'}, are_users_saved: false}
  steps:
    - [ACL_SET_USER, cistern-exporter]

first_run_creates_service_user_after_start:
  state:
    is_new: true
    running_version: null
    users_without_password: [cistern-exporter]
    wanted_users: {user cistern-exporter: '+ping on (without a password)'}
  steps:
    - [ACL_GENERATE_PASSWORD, cistern-exporter]
    - [FILE_WRITE, [/etc/redis/sentinel.conf, cache, 10.0.0.2 6379, 2]]
    - [UNIT_START, redis-sentinel.service]
    - [ACL_SET_USER, cistern-exporter]

hides_auth_pass_in_steps:
  state: {monitors: {cache: {auth-pass: old}}}
  steps:
    - [SENTINEL_SET_CONFIG, [cache, auth-pass, (hidden), (hidden)]]

refuses_deployment_password_with_quote:
  spec: {deployments: [{name: cache, quorum: 2, auth_pass: 'open"', settings: {}}]}
  refused: [SENTINEL_PASSWORD_INVALID_CHARACTER, redis_password, cache]

refuses_sentinel_password_with_space:
  spec: {password: open sesame}
  refused: [SENTINEL_PASSWORD_INVALID_CHARACTER, redis_sentinel_password]

removes_obsolete_service_user:
  state: {wanted_users: {user cistern-exporter: ''}, running_users: {user cistern-exporter: '#1 +ping on'}, are_users_saved: false}
  steps:
    - [ACL_REMOVE_USER, cistern-exporter]

restarts_between_adding_and_removing_passwords:
  state:
    default: {passwords: [0ld]}
    settings: {logfile: [/var/log/old.log]}
  steps:
    - SENTINEL_ADD_PASSWORD
    - [UNIT_RESTART, redis-sentinel.service, [logfile, /var/log/old.log, /var/log/redis/redis-sentinel.log]]
    - SENTINEL_REMOVE_OLD_PASSWORDS
  phases: [change, restart, finish]

resumes_rotation_after_new_password_was_added:
  # A run was interrupted after the first phase.
  state:
    default: {passwords: [0ld, d0c04f4b1951e4aeaaec8223ed2039e542f3aae805a6fa7f6d794e5afff5d272]}
    are_users_saved: false
    options: {sentinel-pass: old}
  steps:
    - [SENTINEL_FLUSH_CONFIG, /etc/redis/sentinel.conf]
    - [SENTINEL_SET_CONFIG, [sentinel-pass, (hidden), (hidden)]]
    - SENTINEL_REMOVE_OLD_PASSWORDS
  phases: [change, rotate, finish]

resumes_rotation_by_removing_old_password:
  # A run was interrupted before the last phase.
  state:
    default: {passwords: [d0c04f4b1951e4aeaaec8223ed2039e542f3aae805a6fa7f6d794e5afff5d272, 0ld]}
  steps:
    - SENTINEL_REMOVE_OLD_PASSWORDS
  phases: [finish]

rotates_password_in_three_phases:
  state: {default: {passwords: [0ld]}, admin: {passwords: [0ld]}, options: {sentinel-pass: old}}
  steps:
    - SENTINEL_SET_ADMIN
    - SENTINEL_ADD_PASSWORD
    - [SENTINEL_SET_CONFIG, [sentinel-pass, (hidden), (hidden)]]
    - SENTINEL_REMOVE_OLD_PASSWORDS
    - SENTINEL_REMOVE_OLD_ADMIN_PASSWORDS
  phases: [change, rotate, finish]
  observed: []

runs_flushconfig_when_acl_user_is_missing_from_file:
  state: {wanted_users: {user cistern-exporter: '#1 +ping on'}, running_users: {user cistern-exporter: '#1 +ping on'}, are_users_saved: false}
  steps:
    - [SENTINEL_FLUSH_CONFIG, /etc/redis/sentinel.conf]

separates_shared_login_in_three_phases:
  state:
    default: {access: full}
    admin: {passwords: [], access: other}
    options: {sentinel-user: '', sentinel-pass: sesame}
  steps:
    - SENTINEL_SET_ADMIN
    - [SENTINEL_SET_CONFIG, [sentinel-user, '""', cistern-admin], [sentinel-pass, (hidden), (hidden)]]
    - SENTINEL_RESTRICT_CLIENTS
  phases: [change, rotate, finish]
