# LimitNOFILE grows with maxclients, but a running process keeps its limit.
state: {wanted: {maxclients: '100000'}, files: {/etc/systemd/system/x.d/cistern.conf: {text: less}}}
steps:
  - [FILE_WRITE, /etc/systemd/system/x.d/cistern.conf]
  - [UNIT_DAEMON_RELOAD]
  - [FILE_WRITE, /etc/redis/redis.conf]
  - [UNIT_RESTART, redis-server.service, [maxclients, 10000, 100000], /etc/systemd/system/x.d/cistern.conf]
