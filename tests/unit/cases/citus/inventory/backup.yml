accepts_custom_archive_settings_without_backup:
  # Without citus_backup, Cistern does not manage WAL archiving.
  hosts: {a: {says: {citus_config: {archive_mode: true, archive_command: /bin/true}}}}

backup_accepts_azure_repository:
  hosts:
    a:
      says:
        citus_backup:
          repository: {type: azure, azure-account: chat, azure-container: backups, azure-key: geheim-key}
          password: geheim-geheim-geheim

backup_accepts_complete_s3_configuration:
  hosts:
    a:
      says:
        citus_backup:
          repository:
            type: s3
            s3-bucket: backups
            s3-endpoint: s3.example.net
            s3-region: eu
            s3-key: geheim-id
            s3-uri-style: path
            storage-port: 9000
            storage-verify-tls: false
            path: /production/chat
          password: geheim-geheim-geheim
          full: Sun 01:00
          differential: Mon..Sat 01:00
          restore_point: '*:0/15'
          verify: ''
          keep: {full: 1, differential: 7}
          pause_workers: true
          options: {process-max: 4, compress-type: zst, archive-push-queue-max: 50GiB}

backup_accepts_empty_mapping:
  hosts: {a: {says: {citus_backup: {}}}}

backup_accepts_gcs_repository:
  hosts:
    a:
      says:
        citus_backup:
          repository: {type: gcs, gcs-bucket: backups, gcs-key: /etc/gcs.json, bundle: true}
          password: geheim-geheim-geheim

backup_accepts_password_of_minimum_length:
  hosts:
    a: {says: {citus_backup: {repository: {type: gcs, gcs-bucket: backups}, password: geheim-geheim-16}}}

backup_accepts_sftp_repository:
  hosts:
    a:
      says:
        citus_backup:
          repository: {type: sftp, sftp-host: vault, sftp-host-user: chat, sftp-host-port: 2222, path: /srv/chat}
          password: geheim-geheim-geheim
          ssh_key: geheim-key
          known_hosts: vault ssh-ed25519 AAAA

backup_accepts_sibling_of_data_directory:
  hosts:
    a:
      says:
        citus_data_dir: /srv/chat/
        citus_backup: {repository: {path: /srv/chat-backup}, password: geheim-geheim-geheim}

backup_rejects_custom_archive_settings:
  common: {citus_config: {archive_mode: true, archive_command: /bin/true}}
  hosts:
    a:
      origins: [citus_config archive_mode]
      says: {citus_backup: {repository: {type: gcs, gcs-bucket: backups}, password: geheim-geheim-geheim}}
  errors:
    - [CITUS_SETTING_MANAGED_BY_BACKUP, archive_mode, citus_config, 'hosts.yml:1', citus_backup, '[a]']
    - [CITUS_SETTING_MANAGED_BY_BACKUP, archive_command, citus_config, citus_backup, '[a]']

backup_rejects_invalid_pgbackrest_options:
  hosts:
    a:
      says:
        citus_backup:
          repository: {type: gcs, gcs-bucket: backups}
          password: geheim-geheim-geheim
          options: {proces-max: 4, log-level-file: info, exclude: [a, b], repo1-path: /x}
  errors:
    - [VAR_UNKNOWN_KEY, citus_backup, proces-max, process-max, '[a]']
    - [VAR_UNKNOWN_KEY, citus_backup, log-level-file, '[a]']
    - [BACKUP_OPTION_VALUE_INVALID, citus_backup, exclude, '[a]']
    - [VAR_UNKNOWN_KEY, citus_backup, repo1-path, spool-path, '[a]']

backup_rejects_invalid_repository_option_values:
  hosts:
    a:
      says:
        citus_backup:
          repository: {type: gcs, gcs-bucket: [backups], gcs-key: "geheim\nx", gcs-endpoint: ' x', storage-tag: {a: b}, path: null}
          password: geheim-geheim-geheim
  errors:
    - [BACKUP_OPTION_VALUE_INVALID, citus_backup, gcs-bucket, '[a]']
    - [BACKUP_OPTION_VALUE_INVALID, citus_backup, gcs-key, '[a]']
    - [BACKUP_OPTION_VALUE_INVALID, citus_backup, gcs-endpoint, '[a]']
    - [BACKUP_OPTION_VALUE_INVALID, citus_backup, storage-tag, '[a]']
    - [BACKUP_OPTION_VALUE_INVALID, citus_backup, path, '[a]']

backup_rejects_invalid_schedules:
  hosts:
    a:
      says:
        citus_backup:
          repository: {type: gcs, gcs-bucket: backups}
          password: geheim-geheim-geheim
          full: weakly
          differential: every day
          restore_point: ''
          verify: ' '
  errors:
    - [VAR_INVALID_SCHEDULE, citus_backup, full, weakly, '[a]']
    - [VAR_INVALID_SCHEDULE, citus_backup, differential, every day, '[a]']
    - [VAR_INVALID_SCHEDULE, citus_backup, restore_point, '[a]']
    - [VAR_INVALID_SCHEDULE, citus_backup, verify, '[a]']

backup_rejects_list_as_repository_type:
  hosts:
    a: {says: {citus_backup: {repository: {type: [s3]}, password: geheim-geheim-geheim}}}
  errors:
    - [VAR_INVALID_CHOICE, citus_backup, s3, 'azure, gcs, sftp, posix', "['s3']", '[a]']

backup_rejects_managed_and_unsupported_repository_options:
  hosts:
    a:
      says:
        citus_backup:
          repository:
            type: gcs
            gcs-bucket: backups
            cipher-pass: geheim-1
            cipher-type: none
            retention-full: 2
            host: vault
            host-user: chat
          password: geheim-geheim-geheim
  errors:
    - [BACKUP_OPTION_MANAGED, citus_backup, cipher-pass, password, '[a]']
    - [BACKUP_OPTION_MANAGED, citus_backup, cipher-type, '[a]']
    - [BACKUP_OPTION_MANAGED, citus_backup, retention-full, '[a]']
    - [BACKUP_REPOSITORY_HOST_UNSUPPORTED, citus_backup, host, sftp, '[a]']
    - [BACKUP_REPOSITORY_HOST_UNSUPPORTED, citus_backup, host-user, sftp, '[a]']

backup_rejects_names_parsed_as_number_or_boolean:
  # YAML parses 1_000 as 1000, 0123456 as 42798 and `on` as true.
  hosts:
    a:
      says:
        citus_backup:
          # yamllint disable-line rule:octal-values rule:truthy
          repository: {type: s3, s3-bucket: 1_000, s3-endpoint: s3.example.net, s3-region: on, s3-key: 0123456}
          password: geheim-geheim-geheim
  errors:
    - [VAR_WRONG_TYPE, citus_backup, s3-bucket, '[a]']
    - [VAR_WRONG_TYPE, citus_backup, s3-region, '[a]']
    - [VAR_WRONG_TYPE, citus_backup, s3-key, '[a]']

backup_rejects_numeric_password:
  hosts:
    a: {says: {citus_backup: {repository: {type: gcs, gcs-bucket: backups}, password: 12345678901234567890}}}
  errors:
    - [VAR_WRONG_TYPE, citus_backup, password, '[a]']

backup_rejects_option_that_excludes_data:
  hosts:
    a:
      says:
        citus_backup:
          repository: {type: gcs, gcs-bucket: backups}
          password: geheim-geheim-geheim
          options: {exclude: base/16384}
  errors:
    - [BACKUP_EXCLUDES_DATA, citus_backup, base/16384, '[a]']

backup_rejects_password_with_leading_space:
  hosts:
    a: {says: {citus_backup: {repository: {type: gcs, gcs-bucket: backups}, password: ' geheim-geheim-geheim'}}}
  errors:
    - [BACKUP_PASSWORD_INVALID_CHARACTER, citus_backup, '[a]']

backup_rejects_password_with_line_break:
  hosts:
    a: {says: {citus_backup: {repository: {type: gcs, gcs-bucket: backups}, password: "geheim-geheim\ngeheim"}}}
  errors:
    - [BACKUP_PASSWORD_INVALID_CHARACTER, citus_backup, '[a]']

backup_rejects_path_inside_data_directory:
  # The path is normalized and compared with the default data directory.
  hosts:
    a:
      says:
        citus_backup: {repository: {path: /var/lib/./postgresql/17/citus/backup/}, password: geheim-geheim-geheim}
  errors:
    - [BACKUP_PATH_IN_DATA_DIR, citus_backup, repository, /var/lib/./postgresql/17/citus/backup/, /var/lib/postgresql/17/citus, '[a]']

backup_rejects_path_outside_systemd_sandbox:
  hosts:
    a: {says: {citus_backup: {repository: {path: /srv/../home/backup}, password: geheim-geheim-geheim}}}
  errors:
    - [BACKUP_PATH_OUTSIDE_SANDBOX, citus_backup, repository, /home, /srv/backup, '[a]']

backup_rejects_path_with_double_slash:
  hosts:
    a:
      says:
        citus_backup:
          repository: {type: gcs, gcs-bucket: backups, path: /production//chat}
          password: geheim-geheim-geheim
  errors:
    - [VAR_INVALID_FORMAT, citus_backup, /production//chat, '[a]']

backup_rejects_path_with_percent_sign_and_space:
  hosts:
    a: {says: {citus_backup: {repository: {path: /srv/100% chat}, password: geheim-geheim-geheim}}}
  errors:
    - [BACKUP_PATH_INVALID_CHARACTER, citus_backup, repository, '[a]']

backup_rejects_relative_path:
  hosts:
    a:
      says:
        citus_backup:
          repository: {type: gcs, gcs-bucket: backups, path: chat}
          password: geheim-geheim-geheim
  errors:
    - [VAR_INVALID_FORMAT, citus_backup, chat, '[a]']

backup_rejects_retention_out_of_range:
  hosts:
    a:
      says:
        citus_backup: {repository: {type: gcs, gcs-bucket: backups}, password: geheim-geheim-geheim, keep: {full: 0, differential: -1}}
  errors:
    - [VAR_OUT_OF_RANGE, citus_backup, full, 0, '[a]']
    - [VAR_OUT_OF_RANGE, citus_backup, differential, '-1', '[a]']

backup_rejects_schedule_parsed_as_number:
  hosts:
    a: {says: {citus_backup: {repository: {type: gcs, gcs-bucket: backups}, password: geheim-geheim-geheim, full: 22:30}}}
  errors:
    - [VAR_WRONG_TYPE, citus_backup, full, '[a]']

backup_rejects_settings_differing_between_nodes:
  hosts:
    a: {says: {citus_backup: {repository: {type: gcs, gcs-bucket: backups}, password: geheim-geheim-geheim}}}
    b: {says: {citus_backup: {repository: {type: gcs, gcs-bucket: backups}, password: geheim-geheim-geheim-2}}}
    c:
  errors:
    - [VAR_DIFFERS_BETWEEN_HOSTS, citus_backup, group_vars/citus, '[b, c]']

backup_rejects_sftp_without_user_and_keys:
  hosts:
    a:
      says:
        citus_backup:
          repository: {type: sftp, sftp-host: vault}
          password: geheim-geheim-geheim
  errors:
    - [VAR_MISSING_KEY, citus_backup, sftp-host-user, sftp, '[a]']
    - [VAR_MISSING_KEY, citus_backup, ssh_key, '[a]']
    - [VAR_MISSING_KEY, citus_backup, known_hosts, '[a]']

backup_rejects_short_password:
  hosts:
    a: {says: {citus_backup: {repository: {type: gcs, gcs-bucket: backups}, password: geheim-geheim-1}}}
  errors:
    - [VAR_PASSWORD_TOO_SHORT, citus_backup, 15, 16, '[a]']

backup_rejects_string_instead_of_mapping:
  hosts: {a: {says: {citus_backup: 's3://id:geheim@s3.example.net/backups'}}}
  errors:
    - [VAR_WRONG_TYPE, citus_backup, '[a]']

backup_rejects_system_directory:
  # The directory would become accessible to postgres only.
  hosts:
    a: {says: {citus_backup: {repository: {path: /srv/}, password: geheim-geheim-geheim}}}
  errors:
    - [BACKUP_PATH_IS_SYSTEM_DIR, citus_backup, /srv/, /srv/backup, '[a]']

backup_rejects_unknown_key:
  hosts:
    a: {says: {citus_backup: {repository: {type: gcs, gcs-bucket: backups}, password: geheim-geheim-geheim, retention: 7}}}
  errors:
    - [VAR_UNKNOWN_KEY, citus_backup, retention, '[a]']

backup_rejects_unknown_repository_options:
  # An option with pgBackRest's repo1- prefix, a misspelled option, and an option of another repository type.
  hosts:
    a:
      says:
        citus_backup:
          repository: {type: gcs, repo1-gcs-bucket: backups, gcs-bukcet: backups, s3-key: geheim-id, 1: x}
          password: geheim-geheim-geheim
  errors:
    - [VAR_YAML_KEY_NOT_STRING, citus_backup, repository, 1, '[a]']
    - [VAR_UNKNOWN_KEY, citus_backup, repo1-gcs-bucket, gcs, gcs-bucket, '[a]']
    - [VAR_UNKNOWN_KEY, citus_backup, gcs-bukcet, gcs, gcs-bucket, '[a]']
    - [VAR_UNKNOWN_KEY, citus_backup, s3-key, gcs, gcs-key, '[a]']
    - [VAR_UNKNOWN_KEY, citus_backup, 1, gcs, '[a]']
    - [VAR_MISSING_KEY, citus_backup, gcs-bucket, gcs, '[a]']

backup_rejects_unknown_repository_type:
  hosts:
    a: {says: {citus_backup: {repository: {type: cifs, path: /srv/backup}, password: geheim-geheim-geheim}}}
  errors:
    - [VAR_INVALID_CHOICE, citus_backup, s3, 'azure, gcs, sftp, posix', cifs, '[a]']

backup_rejects_unknown_retention_key:
  hosts:
    a:
      says:
        citus_backup: {repository: {type: gcs, gcs-bucket: backups}, password: geheim-geheim-geheim, keep: {full: 2, weekly: 7}}
  errors:
    - [VAR_UNKNOWN_KEY, citus_backup, keep, weekly, '[a]']

backup_rejects_wildcard_in_known_hosts:
  hosts:
    a:
      says:
        citus_backup:
          repository: {type: sftp, sftp-host: vault, sftp-host-user: chat}
          password: geheim-geheim-geheim
          ssh_key: geheim-key
          known_hosts: '* ssh-ed25519 AAAA'
  errors:
    - [BACKUP_HOST_KEY_MISSING, citus_backup, known_hosts, vault, '[a]']

backup_requires_password:
  hosts:
    a: {says: {citus_backup: {repository: {type: gcs, gcs-bucket: backups}}}}
  errors:
    - [VAR_MISSING_KEY, citus_backup, password, '[a]']

backup_requires_path_for_posix_repository:
  hosts:
    a: {says: {citus_backup: {repository: {type: posix}, password: geheim-geheim-geheim}}}
  errors:
    - [VAR_MISSING_KEY, citus_backup, path, posix, '[a]']

backup_requires_repository:
  hosts:
    a: {origins: [citus_backup], says: {citus_backup: {repository: {}, password: geheim-geheim-geheim}}}
  errors:
    - [VAR_MISSING_KEY, citus_backup, 'hosts.yml:1', repository, '[a]']

backup_requires_retention_of_full_backups:
  hosts:
    a:
      says:
        citus_backup: {repository: {type: gcs, gcs-bucket: backups}, password: geheim-geheim-geheim, keep: {differential: 7}}
  errors:
    - [VAR_MISSING_KEY, citus_backup, keep, '[a]']
