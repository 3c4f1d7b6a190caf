accepts_multiline_acl_rules_but_not_lists_or_quotes:
  hosts:
    a:
      says:
        redis_users:
          - name: cart
            password: sixteen-letters-1
            rules: |
              ~cart:*
              +@read
          - {name: odd, rules: "~it's:* +@read", password: sixteen-letters-2}
          - {name: none, rules: null, password: sixteen-letters-3}
          - {name: many, rules: ['~*', +get], password: sixteen-letters-4}
          - {name: broken, rules: +get, password: "sixteen-letters-5\n"}
  errors:
    - [VAR_WRONG_TYPE, redis_users, rules, '[a]']
    - [ACL_RULE_HAS_QUOTE, redis_users, odd, '[a]']
    - [ACL_RULES_MISSING, redis_users, none, '[a]']
    - [VAR_LINE_BREAK, redis_users, broken, '[a]']

accepts_valid_users:
  hosts:
    a:
      says:
        redis_users:
          - {name: 'cart@eu-1', rules: '~cart:* %R~shared:* &cart:* +@read +@write -@dangerous -function', password: sixteen-letters-1}
          - {name: gone, state: absent}
          - {name: nobody.yet, rules: 'off', password: 'with blanks and "quotes"'}

leaves_acl_rules_of_packaged_modules_to_redis_8:
  common:
    redis_users: [{name: app, password: the password of app, rules: ~* +json.get +@search}]
  hosts:
    a: {facts: {packages: {redis-server: {version: '6:8.0.2-1rl1~bookworm1', hold: false}}}}

rejects_differing_sentinel_passwords:
  common: {redis_password: long.enough.for.all, redis_mode: sentinel}
  hosts:
    a: {machine: 10.0.0.1}
    b: {machine: 10.0.0.2, says: {redis_sentinel_password: another.long.enough}}
    c: {machine: 10.0.0.3}
  errors:
    - [VAR_DIFFERS_BETWEEN_HOSTS, cache, redis_sentinel_password, group_vars/all]

rejects_empty_password:
  hosts: {a: {says: {redis_password: ''}}}
  errors:
    - [VAR_PASSWORD_TOO_SHORT, redis_password, 0, 16, '[a]']

rejects_numeric_password:
  hosts: {a: {says: {redis_password: 12345678901234567890}}}
  errors:
    - [VAR_WRONG_TYPE, redis_password, '[a]']

rejects_password_with_space_in_sentinel_mode:
  common: {redis_mode: sentinel, redis_password: with a blank in it}
  hosts: {a: {machine: 10.0.0.1}, b: {machine: 10.0.0.2}, c: {machine: 10.0.0.3}}
  errors:
    - [SENTINEL_PASSWORD_INVALID_CHARACTER, cache, redis_password]
    - [SENTINEL_PASSWORD_INVALID_CHARACTER, cache, redis_sentinel_password]

rejects_removal_of_replication_user:
  hosts:
    a:
      says:
        redis_users_policy: exact
        redis_config: {masteruser: copier}
        redis_users: [{name: cart, rules: +get, password: sixteen-letters-1}, {name: copier, state: absent}]
  errors:
    - [ACL_USER_NEEDED_BY_SERVER, redis_users, copier, masteruser, redis_users_policy, '[a]']

rejects_sentinel_admin_password_that_clients_have:
  common:
    redis_password: long.enough.for.all
    redis_mode: sentinel
    redis_sentinel_password: another.long.enough
    redis_sentinel_admin_password: another.long.enough
  hosts:
    a: {machine: 10.0.0.1}
    b: {machine: 10.0.0.2}
    c: {machine: 10.0.0.3}
  errors:
    - [SENTINEL_ADMIN_PASSWORD_SHARED, cache, redis_sentinel_admin_password]

rejects_sentinel_host_without_password:
  common: {redis_password: long.enough.for.all, redis_mode: sentinel}
  hosts: {a: {machine: 10.0.0.1}, b: {machine: 10.0.0.2}}
  sentinel_hosts: {a: null, b: null, c: {machine: 10.0.0.3, says: {redis_password: absent}}}
  errors:
    - [VAR_DIFFERS_BETWEEN_HOSTS, cache, redis_sentinel_password, group_vars/all]
    - [VAR_MISSING, cache, redis_sentinel_password, group_vars/all]
  warnings:
    - [REDIS_MIN_REPLICAS_NO_SPARE, cache, min-replicas-to-write, 1, 'min-replicas-to-write: 0', redis_group_config]

rejects_structurally_invalid_users:
  hosts:
    a: {says: {redis_users: [sixteen-letters-secret]}}
    b: {says: {redis_users: [{name: cart, password: 12345678901234567}]}}
    c: {says: {redis_users: [{name: cart, pasword: sixteen-letters-secret}]}}
    d: {says: {redis_users: [{rules: +get}]}}
    e: {says: {redis_users: [{name: [cart], password: sixteen-letters-secret}, {name: cart, state: absent}]}}
    f: {says: {redis_users: [{name: '', password: sixteen-letters-secret}]}}
  errors:
    - [VAR_WRONG_TYPE, redis_users, '[a]']
    - [VAR_WRONG_TYPE, redis_users, password, '[b]']
    - [VAR_UNKNOWN_KEY, redis_users, pasword, password, '[c]']
    - [ACL_PASSWORD_MISSING, redis_users, cart, '[c]']
    - [VAR_MISSING_KEY, redis_users, name, '[d]']
    - [VAR_WRONG_TYPE, redis_users, name, '[e]']
    - [ACL_USER_NAME_INVALID, redis_users, "''", '[f]']

rejects_users_differing_between_hosts:
  common: {redis_mode: replication}
  hosts:
    a: {machine: 10.0.0.1, says: {redis_users: [{name: cart, rules: +get, password: sixteen-letters-1}]}}
    b: {machine: 10.0.0.2, says: {redis_users: [{name: cart, rules: +get, password: sixteen-letters-2}]}}
  errors:
    - [VAR_DIFFERS_BETWEEN_HOSTS, cache, redis_users, group_vars]

reports_all_user_errors_together:
  hosts:
    a:
      says:
        redis_users:
          - {name: default, rules: +@all, password: sixteen-letters-1}
          - {name: cistern-mine, rules: +@all, password: sixteen-letters-2}
          - {name: two words, rules: +@all, password: sixteen-letters-3}
          - {name: cart, rules: '%~cart:* +@read', password: sixteen-letters-4}
          - {name: twice, rules: +get, password: sixteen-letters-5}
          - {name: twice, rules: +set, password: sixteen-letters-6}
          - {name: without, rules: +get}
          - {name: short, rules: +get, password: secret}
          - {name: open, rules: +get nopass, password: sixteen-letters-7}
          - {name: hashed, rules: '+get #0123', password: sixteen-letters-8}
          - {name: same, rules: +get, password: long enough for all}
          - {name: idle, rules: '', password: sixteen-letters-9}
          - {name: deaf, channels: [], password: sixteen-letters-9}
          - {name: spaced, channels: [news nopass], password: sixteen-letters-9}
          - {name: plain, password: sixteen-letters-9}
  errors:
    - [ACL_USER_NAME_RESERVED, redis_users, default, redis_password, '[a]']
    - [ACL_USER_PREFIX_RESERVED, redis_users, cistern-mine, cistern-, '[a]']
    - [ACL_USER_NAME_INVALID, redis_users, "'two words'", '[a]']
    - [ACL_KEY_RULE_MALFORMED, redis_users, cart, "'%~cart:*'", '[a]']
    - [ACL_USER_DUPLICATE, redis_users, twice, '[a]']
    - [ACL_PASSWORD_MISSING, redis_users, without, '[a]']
    - [VAR_PASSWORD_TOO_SHORT, redis_users, short, 6, 16, '[a]']
    - [ACL_RULE_SETS_PASSWORD, redis_users, open, nopass, '[a]']
    - [ACL_RULE_SETS_PASSWORD, redis_users, hashed, '#...', '[a]']
    - [ACL_ADMIN_PASSWORD_REUSED, redis_users, same, redis_password, '[a]']
    - [ACL_RULES_MISSING, redis_users, idle, '[a]']
    - [ACL_RULES_MISSING, redis_users, deaf, channels, '[a]']
    - [ACL_CHANNEL_INVALID, redis_users, spaced, '[a]']

requires_password:
  hosts: {a: {says: {redis_password: absent}}}
  errors:
    - [VAR_MISSING, redis_password, group_vars/<group>, '[a]']

warns_of_default_channels_before_redis_7:
  common:
    redis_password: long.enough.for.all
    redis_mode: sentinel
    redis_version: "6.2"
    redis_users:
      - {name: events, rules: '+@pubsub', password: another.long.enough}
      - {name: chat, rules: 'resetchannels &chat:* +@pubsub', password: another.long.enough}
  hosts:
    a: {machine: 10.0.0.1}
    b: {machine: 10.0.0.2}
    c: {machine: 10.0.0.3}
  warnings:
    - [ACL_USER_CAN_REDIRECT_SENTINELS, redis_users, events]

warns_of_user_that_can_redirect_sentinels:
  common:
    redis_password: long.enough.for.all
    redis_mode: sentinel
    redis_users:
      - {name: events, rules: '&* +@pubsub', password: another.long.enough}
      - {name: chat, rules: '&chat:* +@pubsub', password: another.long.enough}
      - {name: none, rules: '+@pubsub', password: another.long.enough}
      - {name: operator, rules: '~* &* +@all', password: another.long.enough}
  hosts:
    a: {machine: 10.0.0.1}
    b: {machine: 10.0.0.2}
    c: {machine: 10.0.0.3}
  warnings:
    - [ACL_USER_CAN_REDIRECT_SENTINELS, redis_users, events]

warns_when_sentinels_reuse_admin_password:
  # Without the default user, redis_password belongs to cistern-admin. Clients know the Sentinel password.
  common: {redis_password: long.enough.for.all, redis_mode: sentinel, redis_default_user: false}
  hosts:
    a: {machine: 10.0.0.1}
    b: {machine: 10.0.0.2}
    c: {machine: 10.0.0.3}
  warnings:
    - [SENTINEL_ADMIN_PASSWORD_REUSED, cache, redis_password, cistern-admin, redis_sentinel_password]
