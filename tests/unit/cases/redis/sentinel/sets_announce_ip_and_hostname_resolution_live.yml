state: {options: {announce-ip: 10.0.0.9, resolve-hostnames: 'yes'}}
steps:
  - [SENTINEL_SET_CONFIG, [announce-ip, 10.0.0.9, 10.0.0.1], [resolve-hostnames, 'yes', 'no']]
