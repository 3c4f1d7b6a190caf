hosts: {a: {says: {redis_data_dir: /home/redis, redis_log_file: log}}}
errors:
  - [REDIS_PATH_OUTSIDE_SANDBOX, redis_data_dir, /home, /srv/redis, '[a]']
  - [VAR_PATH_NOT_ABSOLUTE, redis_log_file, log, '[a]']
