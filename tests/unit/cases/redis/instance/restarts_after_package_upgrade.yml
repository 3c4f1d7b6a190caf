state: {version: 8.0.2, wanted: {new-directive: '1'}, on_disk: {new-directive: '1'}}
steps:
  - [UNIT_RESTART, redis-server.service, [version, 7.0.15, 8.0.2]]
