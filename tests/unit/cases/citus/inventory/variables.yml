accepts_numbers_at_range_limits:
  hosts:
    c: {says: {citus_port: 1, citus_shard_move_timeout: 10, citus_certificate_days: 31}}
    w: {says: {citus_port: 65535, citus_shard_move_timeout: 604800, citus_certificate_days: 36500}}

accepts_valid_tables:
  common:
    citus_tables:
      users: {column: user_id, shard_count: 64}
      one: {column: id, colocate_with: none, shard_count: 1}
      most: {column: id, colocate_with: none, shard_count: 64000}
      chat.messages: {column: conversation_id, colocate_with: conversations}
      conversations: {type: distributed, column: conversation_id, colocate_with: a_group, shard_count: 32}
      countries: {type: reference}
      audit: {type: local}
  hosts: {c: null, w: null}

errors_include_file_and_line:
  hosts:
    c:
      origins: [citus_database, citus_config ssl, citus_tables, citus_config, citus_hba]
      says: {citus_database: Chat, citus_config: {ssl: false}, citus_tables: {users: {}}, citus_hba: [{}]}
  errors:
    - [VAR_MISSING_KEY, citus_hba, 'hosts.yml:1', user, '[c]']
    - [VAR_INVALID_FORMAT, citus_database, 'hosts.yml:1', Chat, '[c]']
    - [CITUS_SETTING_MANAGED, ssl, citus_config, 'hosts.yml:1', '[c]']
    - [CITUS_DISTRIBUTION_COLUMN_REQUIRED, citus_tables, 'hosts.yml:1', users, '[c]']

explicit_default_values_do_not_count_as_differences:
  hosts: {c: {says: {citus_database: chat, citus_max_client_connections: '100'}}, w: {says: {citus_version: ''}}}

mismatch_error_names_only_the_node_that_differs:
  hosts:
    c:
    w1:
    w2: {says: {citus_user: other, citus_ca_dir: /srv/ca}}
  errors:
    - [VAR_DIFFERS_BETWEEN_HOSTS, citus_user, group_vars/citus, '[w2]']
    - [VAR_DIFFERS_BETWEEN_HOSTS, citus_ca_dir, group_vars/citus, '[w2]']

rejects_hyphen_in_cluster_name:
  # The unit is postgresql@17-NAME, and pg_lsclusters splits the name at the hyphen.
  hosts: {c: {says: {citus_instance: my-cluster}}}
  errors:
    - [VAR_INVALID_FORMAT, citus_instance, my-cluster, '[c]']

rejects_invalid_choices:
  common: {citus_restart_policy: never, postgresql_package_source: apt, citus_node_state: gone}
  hosts: {c: }
  errors:
    - [VAR_INVALID_CHOICE, postgresql_package_source, pgdg, distribution, repository, apt, '[c]']
    - [VAR_INVALID_CHOICE, citus_node_state, present, absent, gone, '[c]']
    - [VAR_INVALID_CHOICE, citus_restart_policy, rolling, report, never, '[c]']

rejects_invalid_tables:
  common:
    citus_tables:
      a: distributed
      b: {column: id, shard_cuont: 8}
      c: {type: distribted, column: id}
      d: {type: reference, column: id, shard_count: 8}
      e: {type: local, colocate_with: b}
      f: {colocate_with: b}
      g: {column: [id]}
      h: {column: id, shard_count: 0}
      i: {column: id, shard_count: true}
      j: {column: id, shard_count: '8'}
      k: {column: id, colocate_with: [b]}
      l: {column: id, colocate_with: b, shard_count: 8}
      public.b: {column: id}
  hosts: {c: }
  errors:
    - [VAR_WRONG_TYPE, citus_tables, a, distributed, '[c]']
    - [VAR_UNKNOWN_KEY, citus_tables, b, shard_cuont, shard_count, '[c]']
    - [VAR_INVALID_CHOICE, citus_tables, c, distribted, distributed, reference, local, '[c]']
    - [CITUS_TABLE_OPTION_NOT_APPLICABLE, citus_tables, d, reference, column, '[c]']
    - [CITUS_TABLE_OPTION_NOT_APPLICABLE, citus_tables, d, reference, shard_count, '[c]']
    - [CITUS_TABLE_OPTION_NOT_APPLICABLE, citus_tables, e, local, colocate_with, '[c]']
    - [CITUS_DISTRIBUTION_COLUMN_REQUIRED, citus_tables, f, '[c]']
    - [CITUS_DISTRIBUTION_COLUMN_REQUIRED, citus_tables, g, '[c]']
    - [CITUS_SHARD_COUNT_INVALID, citus_tables, h, shard_count, 0, '[c]']
    - [CITUS_SHARD_COUNT_INVALID, citus_tables, i, shard_count, 'True', '[c]']
    - [CITUS_SHARD_COUNT_INVALID, citus_tables, j, shard_count, 8, '[c]']
    - [VAR_WRONG_TYPE, citus_tables, k, colocate_with, '[''b'']', '[c]']
    - [CITUS_SHARD_COUNT_INHERITED, citus_tables, l, shard_count, b, '[c]']
    - [CITUS_TABLE_DUPLICATE, citus_tables, public.b, '[c]']

rejects_malformed_variables:
  hosts:
    c:
      says: {postgresql_version: '17.1', citus_version: '13', citus_instance: main, citus_database: my-db, citus_user: 1st,
             citus_address: 10.0.0.1/24, citus_data_dir: data}
  errors:
    - [VAR_INVALID_FORMAT, postgresql_version, '17.1', '[c]']
    - [VAR_INVALID_FORMAT, citus_version, 13, '[c]']
    - [VAR_INVALID_FORMAT, citus_database, my-db, '[c]']
    - [VAR_INVALID_FORMAT, citus_user, 1st, '[c]']
    - [VAR_INVALID_FORMAT, citus_address, 10.0.0.1/24, '[c]']
    - [VAR_INVALID_FORMAT, citus_data_dir, data, '[c]']
    - [CITUS_NAME_RESERVED, citus_instance, '[c]']

rejects_numbers_below_minimum_and_empty_bind:
  hosts:
    c: {says: {citus_port: 0, citus_max_client_connections: 0, citus_shard_move_timeout: 1, citus_certificate_days: 30, citus_bind: []}}
  errors:
    - [VAR_OUT_OF_RANGE, citus_port, 1, 65535, 0, '[c]']
    - [VAR_OUT_OF_RANGE, citus_max_client_connections, 1, 10000, 0, '[c]']
    - [VAR_OUT_OF_RANGE, citus_shard_move_timeout, 10, 604800, 1, '[c]']
    - [VAR_OUT_OF_RANGE, citus_certificate_days, 31, 36500, 30, '[c]']
    - [VAR_EMPTY, citus_bind, '[c]']

rejects_numbers_just_out_of_range:
  hosts:
    c: {says: {citus_port: 65536, citus_max_client_connections: 10001, citus_shard_move_timeout: 604801, citus_certificate_days: 36501}}
    w: {says: {citus_max_client_connections: 10001, citus_shard_move_timeout: 9}}
  errors:
    - [VAR_OUT_OF_RANGE, citus_port, 1, 65535, 65536, '[c]']
    - [VAR_OUT_OF_RANGE, citus_max_client_connections, 1, 10000, 10001]
    - [VAR_OUT_OF_RANGE, citus_shard_move_timeout, 10, 604800, 604801, '[c]']
    - [VAR_OUT_OF_RANGE, citus_certificate_days, 31, 36500, 36501, '[c]']
    - [VAR_OUT_OF_RANGE, citus_shard_move_timeout, 10, 604800, 9, '[w]']

rejects_paths_that_the_sandbox_cannot_allow:
  hosts:
    c:
      says: {citus_data_dir: /var/tmp/data, citus_writable_paths: [/home/exports, exports, /srv/../tmp/x, //]}
  errors:
    - [VAR_INVALID_FORMAT, citus_writable_paths, exports, '[c]']
    - [CITUS_PATH_OUTSIDE_SANDBOX, citus_writable_paths, /srv/../tmp/x, '[c]']
    - [CITUS_PATH_OUTSIDE_SANDBOX, citus_writable_paths, //, '[c]']
    - [CITUS_PATH_OUTSIDE_SANDBOX, citus_data_dir, /var/tmp/data, '[c]']

rejects_shared_variables_differing_between_nodes:
  hosts:
    c: {says: {citus_database: chat2, citus_tables: {users: {column: user_id}}}}
    w1: {says: {citus_max_client_connections: 50}}
    w2:
  errors:
    - [VAR_DIFFERS_BETWEEN_HOSTS, citus_database, group_vars/citus, '[w1, w2]']
    - [VAR_DIFFERS_BETWEEN_HOSTS, citus_tables, group_vars/citus, '[w1, w2]']
    - [VAR_DIFFERS_BETWEEN_HOSTS, citus_max_client_connections, group_vars/citus, '[w1]']

rejects_wrong_types:
  hosts:
    c:
      says: {citus_bind: '[127.0.0.1]', citus_config: [work_mem], citus_auto_rebalance: maybe, citus_port: many, postgresql_version: 17,
             citus_version: 13.2, citus_client_networks: '[10.0.0.0/8]', citus_hba: [all], citus_tables: [users]}
  errors:
    - [VAR_WRONG_TYPE, postgresql_version, 17, '[c]']
    - [VAR_WRONG_TYPE, citus_version, '13.2', '[c]']
    - [VAR_WRONG_TYPE, citus_port, many, '[c]']
    - [VAR_WRONG_TYPE, citus_bind, '[c]']
    - [VAR_WRONG_TYPE, citus_client_networks, '[c]']
    - [VAR_WRONG_TYPE, citus_tables, '[c]']
    - [VAR_WRONG_TYPE, citus_auto_rebalance, maybe, '[c]']
    - [VAR_WRONG_TYPE, citus_config, '[c]']
    - [VAR_WRONG_TYPE, citus_hba, '[c]']
  warnings: [CITUS_CLIENTS_EMPTY]

reports_errors_of_one_host_together:
  hosts:
    c:
      origins: [citus_port]
      says: {citus_port: 70000, citus_password: short, citus_confg: {}, citus_config: {port: 1, citus.shard_cuont: 8}}
  errors:
    - [VAR_UNKNOWN, citus_confg, citus_config, '[c]']
    - [VAR_PASSWORD_TOO_SHORT, citus_password, 5, 16, '[c]']
    - [VAR_OUT_OF_RANGE, citus_port, 'hosts.yml:1', 1, 65535, 70000, '[c]']
    - [CITUS_SETTING_MANAGED, port, citus_config, citus_port, '[c]']
    - [CITUS_SETTING_UNKNOWN, citus.shard_cuont, citus_config, citus.shard_count, '[c]']

reports_errors_of_shared_variables_together:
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

reports_template_error_in_variable:
  hosts:
    c: {lacks: [citus_password], broken: [citus_password]}
    w:
  errors:
    - [VAR_TEMPLATE_ERROR, citus_password, '''vault_citus_password'' is undefined', '[c]']

rejects_locale_that_differs_between_nodes:
  common: {citus_locale: en_US.UTF-8}
  hosts: {c: null, w1: null, w2: {says: {citus_locale: de_DE.UTF-8}}}
  errors:
    - [VAR_DIFFERS_BETWEEN_HOSTS, citus_locale, '[w2]']

rejects_locale_without_utf8:
  hosts: {c: {says: {citus_locale: en_US}}}
  errors:
    - [VAR_INVALID_FORMAT, citus_locale, en_US.UTF-8, '[c]']

rejects_certificate_rotation_that_does_not_name_the_database:
  hosts: {c: {says: {citus_rotate_certificates: 'true'}}}
  errors:
    - [TLS_ROTATION_TARGET_UNKNOWN, citus_rotate_certificates=chat, '[c]']
