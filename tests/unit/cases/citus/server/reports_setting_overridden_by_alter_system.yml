have: {running: {settings: {work_mem: {shown: 64MB, sourcefile: /var/lib/postgresql/15/citus/postgresql.auto.conf}}}}
steps: []
notes:
  - [CITUS_SETTING_OVERRIDDEN, work_mem, 64MB, /var/lib/postgresql/15/citus/postgresql.auto.conf, ALTER SYSTEM RESET work_mem]
