state: {unit: {enabled: disabled}}
steps:
  - [UNIT_ENABLE, redis-server.service]
