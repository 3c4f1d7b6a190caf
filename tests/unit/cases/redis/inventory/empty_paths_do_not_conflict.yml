common: {redis_log_file: '', redis_config: {unixsocket: '', aclfile: ''}}
hosts:
  a: {machine: m}
  b: {machine: m, says: {redis_instance: two, redis_port: 6380}}
