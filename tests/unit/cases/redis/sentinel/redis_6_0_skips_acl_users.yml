spec: {users: [{name: cistern-exporter, rules: +ping}]}
state: {settings: {bind: [10.0.0.1, 127.0.0.1]}, version: 6.0.16, running_version: 6.0.16}
steps: []
notes:
  - [SENTINEL_CLIENTS_UNRESTRICTED, redis_sentinel_password]
  - [SENTINEL_ACL_UNSUPPORTED, 6.0.16, cistern-exporter]
