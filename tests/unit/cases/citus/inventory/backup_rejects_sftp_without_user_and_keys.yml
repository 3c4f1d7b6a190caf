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
