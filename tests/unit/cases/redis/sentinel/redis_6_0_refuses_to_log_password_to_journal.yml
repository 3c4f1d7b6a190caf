spec: {conf: {content: "port 26379\nlogfile \"\"\n"}}
state: {version: 6.0.16, running_version: 6.0.16, monitors: {cache: {auth-pass: old}}}
refused: [SENTINEL_LOG_FILE_REQUIRED, redis_password, cache, redis_sentinel_log_file]
notes:
  - [SENTINEL_CLIENTS_UNRESTRICTED, redis_sentinel_password]
