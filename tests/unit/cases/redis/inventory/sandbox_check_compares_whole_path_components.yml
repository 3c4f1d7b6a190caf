hosts:
  a: {says: {redis_data_dir: /tmpfs/redis, redis_log_file: ''}}
  b: {says: {redis_data_dir: /tmp, redis_log_file: /run/user/x.log}}
errors:
  - [REDIS_PATH_OUTSIDE_SANDBOX, redis_data_dir, /tmp, /srv/redis, '[b]']
  - [REDIS_PATH_OUTSIDE_SANDBOX, redis_log_file, /run/user, /srv/redis, '[b]']
