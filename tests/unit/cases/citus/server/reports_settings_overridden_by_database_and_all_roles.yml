have:
  running:
    settings:
      work_mem: {shown: 64MB, source: database, sourcefile: null}
      shared_buffers: {shown: 16MB, source: global, sourcefile: null}
steps: []
notes:
  - [CITUS_SETTING_OVERRIDDEN, shared_buffers, 16MB, ALTER ROLE ALL RESET shared_buffers]
  - [CITUS_SETTING_OVERRIDDEN, work_mem, 64MB, postgres, ALTER DATABASE postgres RESET work_mem]
