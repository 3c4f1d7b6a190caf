spec: {conf: {content: "sentinel resolve-hostnames yes\n"}}
state: {version: 6.0.16, running_version: 6.0.16}
refused: [SENTINEL_HOSTNAMES_UNSUPPORTED, 6.0.16, redis_address]
notes:
  - [SENTINEL_CLIENTS_UNRESTRICTED, redis_sentinel_password]
