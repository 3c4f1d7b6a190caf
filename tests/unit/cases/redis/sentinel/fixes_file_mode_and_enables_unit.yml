state: {files: {/etc/redis/sentinel.conf: {mode: '0644'}}, unit: {enabled: disabled}}
steps:
  - [FILE_SET_PERMISSIONS, /etc/redis/sentinel.conf]
  - [UNIT_ENABLE, redis-sentinel.service]
