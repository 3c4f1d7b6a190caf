have: {running: {settings: {work_mem: {shown: 64MB, sourcefile: /etc/postgresql/15/citus/conf.d/99-local.conf}}}}
steps: []
notes:
  - [CITUS_SETTING_OVERRIDDEN, work_mem, 64MB, /etc/postgresql/15/citus/conf.d/99-local.conf]
