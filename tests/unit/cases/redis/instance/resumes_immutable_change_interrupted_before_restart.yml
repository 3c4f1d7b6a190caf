state: {wanted: {databases: '32'}, on_disk: {databases: '32'}}
steps:
  - [UNIT_RESTART, redis-server.service, [databases, 16, 32]]
