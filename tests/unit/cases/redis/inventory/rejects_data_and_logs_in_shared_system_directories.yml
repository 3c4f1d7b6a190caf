hosts:
  a: {says: {redis_data_dir: /var/lib/, redis_log_file: /var/log/redis.log}}
  b: {says: {redis_data_dir: /srv/redis, redis_log_file: /var/log/cache/redis.log, redis_sentinel_log_file: /var//log/sentinel.log}}
errors:
  - [REDIS_PATH_IN_SYSTEM_DIR, redis_data_dir, /var/lib, '[a]']
  - [REDIS_PATH_IN_SYSTEM_DIR, redis_log_file, /var/log, '[a]']
  - [REDIS_PATH_IN_SYSTEM_DIR, redis_sentinel_log_file, /var/log, '[b]']
