common:
  citus_port: 70000
  citus_password: s3cr3t
  citus_client_networks: [10.213.7.0/33]
  citus_config: {wal_level: replica, citus.shard_kount: 4}
hosts:
  c:
  w:
errors:
  - [VAR_PASSWORD_TOO_SHORT, citus_password, 6, 16]
  - [VAR_OUT_OF_RANGE, citus_port, 70000]
  - [VAR_INVALID_NETWORK, citus_client_networks, 10.213.7.0/33]
  - [CITUS_SETTING_MANAGED, wal_level]
  - [CITUS_SETTING_UNKNOWN, citus.shard_kount, citus.shard_count]
