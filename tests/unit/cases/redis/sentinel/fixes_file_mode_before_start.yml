state: {unit: {active: inactive}, running_version: null, files: {/etc/redis/sentinel.conf: {mode: '0644'}}}
steps:
  - [FILE_SET_PERMISSIONS, /etc/redis/sentinel.conf]
  - [UNIT_START, redis-sentinel.service]
