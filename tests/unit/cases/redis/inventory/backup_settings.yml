backup_accepts_complete_configuration:
  hosts:
    a:
      says:
        redis_backup:
          repository: rest:https://cistern:geheim@vault.example.net/cache/
          password: geheim-geheim-geheim
          environment: {AWS_ACCESS_KEY_ID: geheim-id, _own: '', X2: geheim-2}
          schedule: daily
          verify: ''
          keep: {last: 0, hourly: 0, daily: 1}

backup_accepts_empty_mapping:
  hosts: {a: {says: {redis_backup: {}}}}

backup_accepts_password_of_minimum_length:
  hosts:
    a:
      says:
        redis_backup:
          repository: s3:https://s3.example.net/cistern/cache
          password: geheim-geheim-12

backup_accepts_systemd_calendar_schedules:
  hosts:
    h0:
      says:
        redis_deployment: of-h0
        redis_backup:
          repository: s3:https://s3.example.net/cistern/h0
          password: geheim-geheim-geheim
          schedule: '*-*-* 03:15'
    h1:
      says:
        redis_deployment: of-h1
        redis_backup:
          repository: s3:https://s3.example.net/cistern/h1
          password: geheim-geheim-geheim
          verify: Mon..Fri 04:00
    h2:
      says:
        redis_deployment: of-h2
        redis_backup:
          repository: s3:https://s3.example.net/cistern/h2
          password: geheim-geheim-geheim
          schedule: hourly
    h3:
      says:
        redis_deployment: of-h3
        redis_backup:
          repository: s3:https://s3.example.net/cistern/h3
          password: geheim-geheim-geheim
          verify: '*:0/15'
    h4:
      says:
        redis_deployment: of-h4
        redis_backup:
          repository: s3:https://s3.example.net/cistern/h4
          password: geheim-geheim-geheim
          schedule: Sat 02:00 UTC
    h5:
      says:
        redis_deployment: of-h5
        redis_backup:
          repository: s3:https://s3.example.net/cistern/h5
          password: geheim-geheim-geheim
          verify: Sunday
    h6:
      says:
        redis_deployment: of-h6
        redis_backup:
          repository: s3:https://s3.example.net/cistern/h6
          password: geheim-geheim-geheim
          schedule: Mon,Thursday 22:30:00 Europe/Berlin
    h7:
      says:
        redis_deployment: of-h7
        redis_backup:
          repository: s3:https://s3.example.net/cistern/h7
          password: geheim-geheim-geheim
          verify: '*-*-1,15 00:00'
    h8:
      says:
        redis_deployment: of-h8
        redis_backup:
          repository: s3:https://s3.example.net/cistern/h8
          password: geheim-geheim-geheim
          schedule: '2027-*-* 01..05:00'
    h9:
      says:
        redis_deployment: of-h9
        redis_backup:
          repository: s3:https://s3.example.net/cistern/h9
          password: geheim-geheim-geheim
          verify: '*-02~03 04:00'
    h10:
      says:
        redis_deployment: of-h10
        redis_backup:
          repository: s3:https://s3.example.net/cistern/h10
          password: geheim-geheim-geheim
          schedule: quarterly
    h11:
      says:
        redis_deployment: of-h11
        redis_backup:
          repository: s3:https://s3.example.net/cistern/h11
          password: geheim-geheim-geheim
          verify: daily UTC

backup_rejects_all_zero_retention:
  hosts:
    a:
      says:
        redis_backup:
          repository: s3:https://s3.example.net/cistern/cache
          password: geheim-geheim-geheim
          keep: {hourly: 0, daily: '0'}
  errors:
    - [BACKUP_RETENTION_EMPTY, redis_backup, '[a]']

backup_rejects_configuration_on_one_host_only:
  common: {redis_mode: replication}
  hosts:
    a: {machine: 10.0.0.1}
    b: {machine: 10.0.0.2, says: {redis_backup: {repository: 'gs:cistern:/', password: geheim-geheim-geheim}}}
  errors:
    - [VAR_DIFFERS_BETWEEN_HOSTS, cache, redis_backup, group_vars]

backup_rejects_empty_retention:
  hosts:
    a:
      says:
        redis_backup:
          repository: s3:https://s3.example.net/cistern/cache
          password: geheim-geheim-geheim
          keep: {}
  errors:
    - [BACKUP_RETENTION_EMPTY, redis_backup, '[a]']

backup_rejects_environment_given_as_string:
  hosts:
    a:
      says:
        redis_backup:
          repository: s3:https://s3.example.net/cistern/cache
          password: geheim-geheim-geheim
          environment: geheim=geheim
  errors:
    - [VAR_WRONG_TYPE, redis_backup, environment, '[a]']

backup_rejects_invalid_environment_variable_names:
  hosts:
    a:
      says:
        redis_backup:
          repository: s3:https://s3.example.net/cistern/cache
          password: geheim-geheim-geheim
          environment: {AWS KEY: geheim-1, 2X: geheim-2, A-B: geheim-3}
  errors:
    - [BACKUP_ENVIRONMENT_NAME_INVALID, redis_backup, "'AWS KEY'", '[a]']
    - [BACKUP_ENVIRONMENT_NAME_INVALID, redis_backup, 2X, '[a]']
    - [BACKUP_ENVIRONMENT_NAME_INVALID, redis_backup, A-B, '[a]']

backup_rejects_invalid_schedules:
  hosts:
    h0:
      says:
        redis_deployment: of-h0
        redis_backup:
          repository: s3:https://s3.example.net/cistern/h0
          password: geheim-geheim-geheim
          schedule: every hour
    h1:
      says:
        redis_deployment: of-h1
        redis_backup:
          repository: s3:https://s3.example.net/cistern/h1
          password: geheim-geheim-geheim
          schedule: houly
    h2:
      says:
        redis_deployment: of-h2
        redis_backup:
          repository: s3:https://s3.example.net/cistern/h2
          password: geheim-geheim-geheim
          schedule: Monkey 04:00
    h3:
      says:
        redis_deployment: of-h3
        redis_backup:
          repository: s3:https://s3.example.net/cistern/h3
          password: geheim-geheim-geheim
          schedule: 25 minutes
    h4:
      says:
        redis_deployment: of-h4
        redis_backup:
          repository: s3:https://s3.example.net/cistern/h4
          password: geheim-geheim-geheim
          schedule: Mon 03
    h5:
      says:
        redis_deployment: of-h5
        redis_backup:
          repository: s3:https://s3.example.net/cistern/h5
          password: geheim-geheim-geheim
          schedule: '@hourly'
    h6:
      says:
        redis_deployment: of-h6
        redis_backup:
          repository: s3:https://s3.example.net/cistern/h6
          password: geheim-geheim-geheim
          schedule: 'hourly; daily'
    h7:
      says:
        redis_deployment: of-h7
        redis_backup:
          repository: s3:https://s3.example.net/cistern/h7
          password: geheim-geheim-geheim
          schedule: ''
    h8:
      says:
        redis_deployment: of-h8
        redis_backup:
          repository: s3:https://s3.example.net/cistern/h8
          password: geheim-geheim-geheim
          schedule: ' '
    h9:
      says:
        redis_deployment: of-h9
        redis_backup:
          repository: s3:https://s3.example.net/cistern/h9
          password: geheim-geheim-geheim
          verify: weakly
    h10:
      says:
        redis_deployment: of-h10
        redis_backup:
          repository: s3:https://s3.example.net/cistern/h10
          password: geheim-geheim-geheim
          verify: ' '
    h11:
      says:
        redis_deployment: of-h11
        redis_backup:
          repository: s3:https://s3.example.net/cistern/h11
          password: geheim-geheim-geheim
          verify: 'weekly '
  errors:
    - [VAR_INVALID_SCHEDULE, redis_backup, schedule, "'*-*-* 03:15'", "'every hour'", '[h0]']
    - [VAR_INVALID_SCHEDULE, redis_backup, schedule, "'*-*-* 03:15'", houly, '[h1]']
    - [VAR_INVALID_SCHEDULE, redis_backup, schedule, "'*-*-* 03:15'", "'Monkey 04:00'", '[h2]']
    - [VAR_INVALID_SCHEDULE, redis_backup, schedule, "'*-*-* 03:15'", "'25 minutes'", '[h3]']
    - [VAR_INVALID_SCHEDULE, redis_backup, schedule, "'*-*-* 03:15'", "'Mon 03'", '[h4]']
    - [VAR_INVALID_SCHEDULE, redis_backup, schedule, "'*-*-* 03:15'", "'@hourly'", '[h5]']
    - [VAR_INVALID_SCHEDULE, redis_backup, schedule, "'*-*-* 03:15'", "'hourly", "daily'", '[h6]']
    - [VAR_INVALID_SCHEDULE, redis_backup, schedule, "'*-*-* 03:15'", "''", '[h7]']
    - [VAR_INVALID_SCHEDULE, redis_backup, schedule, "'*-*-* 03:15'", '[h8]']
    - [VAR_INVALID_SCHEDULE, redis_backup, verify, "'*-*-* 03:15'", weakly, '[h9]']
    - [VAR_INVALID_SCHEDULE, redis_backup, verify, "'*-*-* 03:15'", '[h10]']
    - [VAR_INVALID_SCHEDULE, redis_backup, verify, "'*-*-* 03:15'", "'weekly '", '[h11]']

backup_rejects_json_string_instead_of_mapping:
  hosts: {a: {says: {redis_backup: '{"password": "geheim-geheim-geheim"}'}}}
  errors:
    - [VAR_WRONG_TYPE, redis_backup, '[a]']

backup_rejects_list_instead_of_mapping:
  hosts: {a: {says: {redis_backup: [{repository: /srv, password: geheim-geheim-geheim}]}}}
  errors:
    - [VAR_WRONG_TYPE, redis_backup, '[a]']

backup_rejects_negative_retention:
  hosts:
    a:
      says:
        redis_backup:
          repository: s3:https://s3.example.net/cistern/cache
          password: geheim-geheim-geheim
          keep: {hourly: -1, daily: '-2', weekly: 4}
  errors:
    - [VAR_OUT_OF_RANGE, redis_backup, hourly, -1, '[a]']
    - [VAR_OUT_OF_RANGE, redis_backup, daily, -2, '[a]']

backup_rejects_non_string_environment_values:
  hosts:
    a:
      says:
        redis_backup:
          repository: s3:https://s3.example.net/cistern/cache
          password: geheim-geheim-geheim
          environment: {AWS_ACCESS_KEY_ID: 1234567, B2_KEY: true}
  errors:
    - [VAR_WRONG_TYPE, redis_backup, AWS_ACCESS_KEY_ID, '[a]']
    - [VAR_WRONG_TYPE, redis_backup, environment, B2_KEY, '[a]']

backup_rejects_numeric_password:
  hosts:
    a:
      says:
        redis_backup:
          repository: s3:https://s3.example.net/cistern/cache
          password: 12345678901234567890
  errors:
    - [VAR_WRONG_TYPE, redis_backup, password, '[a]']

backup_rejects_one_character_password:
  hosts:
    a:
      says:
        redis_backup:
          repository: s3:https://s3.example.net/cistern/cache
          password: x
  errors:
    - [VAR_PASSWORD_TOO_SHORT, redis_backup, password, 1, 16, '[a]']

backup_rejects_password_with_line_break:
  hosts:
    a:
      says:
        redis_backup:
          repository: s3:https://s3.example.net/cistern/cache
          password: "geheim-geheim\ngeheim"
  errors:
    - [VAR_LINE_BREAK, redis_backup, password, '[a]']

backup_rejects_reserved_environment_variables:
  hosts:
    a:
      says:
        redis_backup:
          repository: s3:https://s3.example.net/cistern/cache
          password: geheim-geheim-geheim
          environment:
            RESTIC_REPOSITORY: geheim-1
            RESTIC_REPOSITORY_FILE: geheim-2
            RESTIC_PASSWORD: geheim-3
            RESTIC_PASSWORD_FILE: geheim-4
            RESTIC_PASSWORD_COMMAND: geheim-5
            RESTIC_PASSWORDS: geheim-6
  errors:
    - [BACKUP_ENVIRONMENT_RESERVED, redis_backup, RESTIC_REPOSITORY, '[a]']
    - [BACKUP_ENVIRONMENT_RESERVED, redis_backup, RESTIC_REPOSITORY_FILE, '[a]']
    - [BACKUP_ENVIRONMENT_RESERVED, redis_backup, RESTIC_PASSWORD, '[a]']
    - [BACKUP_ENVIRONMENT_RESERVED, redis_backup, RESTIC_PASSWORD_FILE, '[a]']
    - [BACKUP_ENVIRONMENT_RESERVED, redis_backup, RESTIC_PASSWORD_COMMAND, '[a]']

backup_rejects_schedule_parsed_as_number:
  hosts:
    a:
      says:
        redis_backup:
          repository: s3:https://s3.example.net/cistern/cache
          password: geheim-geheim-geheim
          schedule: 22:30
  errors:
    - [VAR_WRONG_TYPE, redis_backup, schedule, '[a]']

backup_rejects_settings_differing_between_hosts:
  common: {redis_mode: replication}
  hosts:
    a: {machine: 10.0.0.1, says: {redis_backup: {repository: 'gs:cistern:/', password: geheim-geheim-geheim}}}
    b: {machine: 10.0.0.2, says: {redis_backup: {repository: 'gs:cistern:/', password: geheim-geheim-geheim-2}}}
  errors:
    - [VAR_DIFFERS_BETWEEN_HOSTS, cache, redis_backup, group_vars]

backup_rejects_short_password:
  hosts:
    a:
      says:
        redis_backup:
          repository: s3:https://s3.example.net/cistern/cache
          password: geheim-geheim-1
  errors:
    - [VAR_PASSWORD_TOO_SHORT, redis_backup, password, 15, 16, '[a]']

backup_rejects_string_instead_of_mapping:
  hosts: {a: {says: {redis_backup: 's3:https://cistern:geheim@s3.example.net/cache'}}}
  errors:
    - [VAR_WRONG_TYPE, redis_backup, '[a]']

backup_rejects_unknown_key:
  hosts:
    a:
      says:
        redis_backup:
          repository: s3:https://s3.example.net/cistern/cache
          password: geheim-geheim-geheim
          retention: 7
  errors:
    - [VAR_UNKNOWN_KEY, redis_backup, retention, '[a]']

backup_rejects_unknown_retention_key:
  hosts:
    a:
      says:
        redis_backup:
          repository: s3:https://s3.example.net/cistern/cache
          password: geheim-geheim-geheim
          keep: {dayly: 7}
  errors:
    - [VAR_UNKNOWN_KEY, redis_backup, keep, dayly, daily, '[a]']

backup_requires_password:
  hosts:
    a:
      origins: [redis_backup]
      says:
        redis_backup:
          repository: s3:https://s3.example.net/cistern/cache
  errors:
    - [VAR_MISSING_KEY, redis_backup, 'hosts.yml:1', password, '[a]']

backup_treats_unset_and_empty_as_equal:
  common: {redis_mode: replication}
  hosts: {a: {machine: 10.0.0.1}, b: {machine: 10.0.0.2, says: {redis_backup: {}}}}
