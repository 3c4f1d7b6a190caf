# Without citus_backup, Cistern does not manage WAL archiving.
hosts: {a: {says: {citus_config: {archive_mode: true, archive_command: /bin/true}}}}
