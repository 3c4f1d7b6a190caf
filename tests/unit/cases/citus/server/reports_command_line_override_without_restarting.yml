have:
  new_values: {max_connections: '300'}
  running: {settings: {max_connections: {setting: '50', shown: '50', source: command line, sourcefile: null, pending_restart: false}}}
want: {settings: {max_connections: 300}}
steps: []
notes:
  - [CITUS_SETTING_OVERRIDDEN, max_connections, 50, pg_ctl.conf]
