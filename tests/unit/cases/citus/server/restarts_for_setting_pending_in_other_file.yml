# postgresql.conf was edited manually. Any restart would apply the change.
want: {phase: restart}
have: {running: {settings: {max_files_per_process: {setting: '1000', shown: '1000', pending_restart: true,
                                                    sourcefile: /etc/postgresql/15/citus/postgresql.conf}}}}
steps:
  - [UNIT_RESTART, [15/citus, max_files_per_process, 1000]]
