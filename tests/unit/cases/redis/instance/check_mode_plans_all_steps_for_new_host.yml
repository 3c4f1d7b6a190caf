# Redis is not installed yet, so no temporary server can evaluate the file.
state: {version: '', running: null, running_version: null, wanted: null, on_disk: null, kernel: {vm.overcommit_memory: '0'},
        files: {/etc/redis/redis.conf: null, /etc/systemd/system/x.d/cistern.conf: null}, unit: {load: not-found, active: inactive, enabled: ''}}
steps:
  - [HOST_SET_KERNEL_PARAMETER, [vm.overcommit_memory, 0, 1]]
  - [FILE_WRITE, /etc/systemd/system/x.d/cistern.conf]
  - [UNIT_DAEMON_RELOAD]
  - [FILE_WRITE, /etc/redis/redis.conf]
  - [UNIT_START, redis-server.service]
  - [UNIT_ENABLE, redis-server.service]
