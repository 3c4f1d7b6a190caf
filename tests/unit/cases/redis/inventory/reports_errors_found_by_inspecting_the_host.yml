hosts: {a: {observed: {instance: {errors: [{code: FILE_DIRECTORY_INACCESSIBLE, subject: unixsocket in redis_config, problem: /root/s is closed to it}]}}}}
errors:
  - [FILE_DIRECTORY_INACCESSIBLE, unixsocket, redis_config, /root/s, '[a]']
