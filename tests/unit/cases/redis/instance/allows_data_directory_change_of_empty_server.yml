state: {wanted: {dir: /srv/redis}}
steps:
  - [FILE_WRITE, /etc/redis/redis.conf]
  - [UNIT_RESTART, redis-server.service, [dir, /var/lib/redis, /srv/redis]]
