hosts:
  c:
    says: {citus_data_dir: /var/tmp/data, citus_writable_paths: [/home/exports, exports, /srv/../tmp/x, //]}
errors:
  - [VAR_INVALID_FORMAT, citus_writable_paths, exports, '[c]']
  - [CITUS_PATH_OUTSIDE_SANDBOX, citus_writable_paths, /srv/../tmp/x, '[c]']
  - [CITUS_PATH_OUTSIDE_SANDBOX, citus_writable_paths, //, '[c]']
  - [CITUS_PATH_OUTSIDE_SANDBOX, citus_data_dir, /var/tmp/data, '[c]']
