changes_password_in_acl_file:
  spec: {password: secret}
  state:
    acl_file: /etc/redis/users.acl
    acl_default: {is_enabled: true, nopass: false, digests: [aa]}
    running: {aclfile: /etc/redis/users.acl}
    wanted: {aclfile: /etc/redis/users.acl}
    on_disk: {aclfile: /etc/redis/users.acl}
  steps:
    - [ACL_SET_DEFAULT_PASSWORD]
    - [ACL_SAVE_FILE, /etc/redis/users.acl]

converged_acl_file_needs_no_steps:
  spec: {password: secret}
  state:
    acl_file: /etc/redis/users.acl
    acl_default: {is_enabled: true, nopass: false, digests: [aa, 2bb80d537b1da3e38bd30361aa855686bde0eacd7162fef6a25fe97bf527a25b]}
    running: {aclfile: /etc/redis/users.acl}
    wanted: {aclfile: /etc/redis/users.acl}
    on_disk: {aclfile: /etc/redis/users.acl}
  steps: []

converged_acl_user_needs_no_steps:
  state: {wanted: {user cistern-exporter: '#1 +ping on'}, on_disk: {user cistern-exporter: '#1 +ping on'}, running: {user cistern-exporter: '#1 +ping on'}}
  steps: []

disables_default_user_after_creating_replacements:
  spec: {default_user: false}
  state:
    wanted: {masteruser: cistern-replica, user cistern-admin: '#1 +@all ~* on'}
    running: {masteruser: '', user cistern-admin: ''}
    on_disk: {masteruser: '', user cistern-admin: ''}
    has_conflicting_users: true
  steps:
    - [REDIS_SET_CONFIG, [masteruser, '""', cistern-replica]]
    - [ACL_SET_USER, cistern-admin]
    - [ACL_DISABLE_DEFAULT_USER]
    - [FILE_WRITE, /etc/redis/redis.conf]

enabling_default_user_keeps_users_still_in_use:
  # Sentinels, replicas and Cistern are still logged in as their own users. The next run removes these.
  state:
    is_default_user_enabled: false
    has_conflicting_users: true
    wanted: {user cistern-admin: '', user cistern-sentinel: '', user cistern-warm: ''}
    running: {user cistern-admin: '#1 +@all ~* on', user cistern-sentinel: '#2 +ping on', user cistern-warm: '#3 on'}
    on_disk: {user cistern-admin: '#1 +@all ~* on', user cistern-sentinel: '#2 +ping on', user cistern-warm: '#3 on'}
  steps:
    - [ACL_REMOVE_USER, cistern-warm]
    - [ACL_ENABLE_DEFAULT_USER]
    - [FILE_WRITE, /etc/redis/redis.conf]

generates_password_for_new_service_user:
  state:
    users_without_password: [cistern-exporter]
    wanted: {user cistern-exporter: '+ping -@all on (without a password)'}
    on_disk: {user cistern-exporter: ''}
    running: {user cistern-exporter: ''}
  steps:
    - [ACL_GENERATE_PASSWORD, cistern-exporter]
    - [ACL_SET_USER, cistern-exporter]
    - [FILE_WRITE, /etc/redis/redis.conf]

hides_password_in_steps:
  state: {wanted: {requirepass: new-secret}}
  steps:
    - [REDIS_SET_CONFIG, [requirepass, (hidden), (hidden)]]
    - [FILE_WRITE, /etc/redis/redis.conf]

refuses_new_acl_file_with_other_password:
  spec: {password: secret, immutable: {'6.0': [aclfile]}}
  state:
    acl_file: /etc/redis/users.acl
    acl_default: {is_enabled: true, nopass: false, digests: [aa]}
    running: {aclfile: ''}
    wanted: {aclfile: /etc/redis/users.acl}
    on_disk: {aclfile: ''}
  refused: [ACL_FILE_PASSWORD_MISMATCH, /etc/redis/users.acl, redis_password]

refuses_stopped_server_with_other_password_in_acl_file:
  spec: {password: secret}
  state:
    acl_file: /etc/redis/users.acl
    acl_default: {is_enabled: true, nopass: false, digests: [aa]}
    running: null
    running_version: null
    wanted: {aclfile: /etc/redis/users.acl}
    on_disk: {aclfile: /etc/redis/users.acl}
  refused: [ACL_FILE_PASSWORD_MISMATCH, /etc/redis/users.acl, redis_password]

refuses_to_disable_default_user_in_use:
  spec: {default_user: false}
  state: {default_user_clients: [10.0.0.9]}
  refused: [ACL_DEFAULT_USER_IN_USE, 10.0.0.9]

removes_admin_users_that_replaced_default_user_once_it_is_enabled:
  state:
    wanted: {user cistern-admin: '', user cistern-sentinel: ''}
    running: {user cistern-admin: '#1 +@all ~* on', user cistern-sentinel: '#2 +ping on'}
    on_disk: {user cistern-admin: '', user cistern-sentinel: ''}
  steps:
    - [ACL_REMOVE_USER, cistern-admin]
    - [ACL_REMOVE_USER, cistern-sentinel]

removes_extra_password_of_abandoned_rotation:
  # The rotation stopped while the server accepted both passwords, and the inventory was reverted. requirepass never changed.
  state: {has_second_password: true, has_conflicting_users: true}
  steps:
    - [ACL_SET_DEFAULT_PASSWORD]
    - [FILE_WRITE, /etc/redis/redis.conf]

restores_permissions_of_default_user:
  state: {revoked_default_rules: [+@all]}
  steps:
    - [ACL_RESTORE_DEFAULT_RULES, +@all]

removes_obsolete_service_user:
  state: {wanted: {user cistern-warm: ''}, on_disk: {user cistern-warm: '#1 +set on'}, running: {user cistern-warm: '#1 +set on'}}
  steps:
    - [ACL_REMOVE_USER, cistern-warm]
    - [FILE_WRITE, /etc/redis/redis.conf]

removes_passwordless_default_user_line_from_file:
  # CONFIG REWRITE wrote the line, which would override requirepass at the next start.
  state: {has_conflicting_users: true}
  steps:
    - [FILE_WRITE, /etc/redis/redis.conf]

removes_rotated_password_from_acl_file:
  spec: {password: secret}
  state:
    acl_file: /etc/redis/users.acl
    acl_default: {is_enabled: true, nopass: false, digests: [aa, 2bb80d537b1da3e38bd30361aa855686bde0eacd7162fef6a25fe97bf527a25b]}
    # A run was interrupted before ACL SAVE.
    has_revoked_password_in_file: true
    running: {aclfile: /etc/redis/users.acl}
    wanted: {aclfile: /etc/redis/users.acl}
    on_disk: {aclfile: /etc/redis/users.acl}
  steps:
    - [ACL_SET_DEFAULT_PASSWORD]
    - [ACL_SAVE_FILE, /etc/redis/users.acl]

resets_acl_user_with_excess_permissions:
  state: {wanted: {user cistern-exporter: '#1 +ping on'}, on_disk: {user cistern-exporter: '#1 +ping on'}, running: {user cistern-exporter: '#1 +@all on'}}
  steps:
    - [ACL_SET_USER, cistern-exporter]

restarts_passwordless_server_to_stop_using_acl_file:
  # The users of the ACL file stay in effect until the restart.
  spec: {immutable: {'6.0': [aclfile]}}
  state: {open_addresses: [127.0.0.1], wanted: {aclfile: ''}, on_disk: {aclfile: ''}, running: {aclfile: /etc/redis/users.acl}}
  steps:
    - [UNIT_RESTART, redis-server.service, [aclfile, /etc/redis/users.acl, '""']]

restarts_to_enable_acl_file:
  spec: {password: secret, immutable: {'6.0': [aclfile]}}
  state:
    acl_file: /etc/redis/users.acl
    acl_default: {is_enabled: true, nopass: false, digests: [2bb80d537b1da3e38bd30361aa855686bde0eacd7162fef6a25fe97bf527a25b]}
    running: {aclfile: ''}
    wanted: {aclfile: /etc/redis/users.acl}
    on_disk: {aclfile: ''}
  steps:
    - [FILE_WRITE, /etc/redis/redis.conf]
    - [UNIT_RESTART, redis-server.service, [aclfile, '""', /etc/redis/users.acl]]

saves_new_user_to_acl_file:
  state:
    acl_file: /etc/redis/users.acl
    wanted: {aclfile: /etc/redis/users.acl, user cistern-exporter: '#1 +ping on'}
    on_disk: {aclfile: /etc/redis/users.acl, user cistern-exporter: '#1 +ping on'}
    running: {aclfile: /etc/redis/users.acl, user cistern-exporter: ''}
  steps:
    - [ACL_SET_USER, cistern-exporter]
    - [ACL_SAVE_FILE, /etc/redis/users.acl]

sets_password_on_passwordless_server_with_acl_file:
  spec: {password: secret}
  state:
    acl_file: /etc/redis/users.acl
    acl_default: {is_enabled: true, nopass: false, digests: [2bb80d537b1da3e38bd30361aa855686bde0eacd7162fef6a25fe97bf527a25b]}
    running: {aclfile: /etc/redis/users.acl}
    wanted: {aclfile: /etc/redis/users.acl}
    on_disk: {aclfile: /etc/redis/users.acl}
    open_addresses: [127.0.0.1]
  steps:
    - [ACL_SET_DEFAULT_PASSWORD]
    - [ACL_SAVE_FILE, /etc/redis/users.acl]

sets_password_on_server_without_authentication:
  state: {open_addresses: [127.0.0.1]}
  steps:
    - [ACL_SET_DEFAULT_PASSWORD]

setting_requirepass_secures_passwordless_server:
  # Changing requirepass also sets the password of the default user.
  state: {open_addresses: [127.0.0.1], running: {requirepass: ''}}
  steps:
    - [REDIS_SET_CONFIG, [requirepass, (hidden), (hidden)]]

writes_acl_file_before_starting_stopped_server:
  spec: {password: secret}
  state:
    acl_file: /etc/redis/users.acl
    acl_default: {is_enabled: true, nopass: false, digests: [2bb80d537b1da3e38bd30361aa855686bde0eacd7162fef6a25fe97bf527a25b]}
    is_acl_file_current: false
    running: null
    running_version: null
    unit: {enabled: disabled}
    wanted: {aclfile: /etc/redis/users.acl, user cistern-exporter: '#1 +ping on'}
    on_disk: {aclfile: /etc/redis/users.acl, user cistern-exporter: '#1 +ping on'}
  steps:
    - [ACL_WRITE_FILE, /etc/redis/users.acl]
    - [UNIT_START, redis-server.service]
    - [UNIT_ENABLE, redis-server.service]

writes_changed_user_to_acl_file_before_enabling_it:
  # ACL SAVE cannot write the file, because the server only uses it after the restart.
  spec: {password: secret, immutable: {'6.0': [aclfile]}}
  state:
    acl_file: /etc/redis/users.acl
    acl_default: {is_enabled: true, nopass: false, digests: [2bb80d537b1da3e38bd30361aa855686bde0eacd7162fef6a25fe97bf527a25b]}
    is_acl_file_current: false
    running: {aclfile: '', user cart: '#1 +ping on'}
    wanted: {aclfile: /etc/redis/users.acl, user cart: '#1 +get +ping on'}
    on_disk: {aclfile: '', user cart: '#1 +ping on'}
  steps:
    - [ACL_SET_USER, cart]
    - [ACL_WRITE_FILE, /etc/redis/users.acl]
    - [FILE_WRITE, /etc/redis/redis.conf]
    - [UNIT_RESTART, redis-server.service, [aclfile, '""', /etc/redis/users.acl]]
