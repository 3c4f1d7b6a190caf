hosts:
  a: {says: {redis_data_dir: /etc/cron.d}}
  b: {says: {redis_log_file: /usr/local/sbin/redis.log}}
  c: {says: {redis_data_dir: /usr/local/redis/data}}
errors:
  - [REDIS_PATH_IN_SYSTEM_DIR, redis_data_dir, /etc/cron.d, '[a]']
  - [REDIS_PATH_IN_SYSTEM_DIR, redis_log_file, /usr/local/sbin, '[b]']
