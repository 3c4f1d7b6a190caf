state: {on_disk: {maxmemory: '0'}, running: null, running_version: null, files: {/etc/systemd/system/x.d/cistern.conf: null},
        unit: {active: inactive, enabled: enabled}}
steps:
  - [FILE_WRITE, /etc/systemd/system/x.d/cistern.conf]
  - [UNIT_DAEMON_RELOAD]
  - [FILE_WRITE, /etc/redis/redis.conf]
  - [UNIT_START, redis-server.service]
