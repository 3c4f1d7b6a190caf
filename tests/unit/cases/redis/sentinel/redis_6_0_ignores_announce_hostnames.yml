# Sentinel 6.0 does not support the setting, and this deployment does not need it.
state:
  version: 6.0.16
  running_version: 6.0.16
  options: {sentinel-pass: '', announce-hostnames: 'yes'}
  settings: {bind: [10.0.0.1, 127.0.0.1]}
steps: []
notes:
  - [SENTINEL_CLIENTS_UNRESTRICTED, redis_sentinel_password]
