redis:
  a:
    says: {redis_data_dir: /srv/redis/}
    found: {servers: [{unit: other.service, program: /usr/local/bin/redis-server, directory: /srv/redis}]}
errors:
  - [HOST_DIRECTORY_IN_USE, redis_data_dir, /srv/redis/, a, other.service, /usr/local/bin/redis-server, /srv/redis,
     systemctl disable --now other.service]
