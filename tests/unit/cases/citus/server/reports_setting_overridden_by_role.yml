have: {running: {settings: {work_mem: {shown: 64MB, source: user, sourcefile: null}}}}
steps: []
notes:
  - [CITUS_SETTING_OVERRIDDEN, work_mem, 64MB, postgres, ALTER ROLE postgres RESET work_mem]
