have: {data_outside: [/mnt/fast]}
refused:
  - [CITUS_DATA_OUTSIDE_SANDBOX, /mnt/fast, citus_writable_paths]
