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
