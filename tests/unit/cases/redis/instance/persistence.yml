allows_appenddirname_change_when_aof_is_off:
  state: {wanted: {appenddirname: other}, keys: 5, databases: [0]}
  steps:
    - [FILE_WRITE, /etc/redis/redis.conf]
    - [UNIT_RESTART, redis-server.service, [appenddirname, appendonlydir, other]]

allows_data_directory_change_of_empty_server:
  state: {wanted: {dir: /srv/redis}}
  steps:
    - [FILE_WRITE, /etc/redis/redis.conf]
    - [UNIT_RESTART, redis-server.service, [dir, /var/lib/redis, /srv/redis]]

allows_reducing_databases_to_number_in_use:
  state: {wanted: {databases: '10'}, keys: 1, databases: [0, 9]}
  steps:
    - [FILE_WRITE, /etc/redis/redis.conf]
    - [UNIT_RESTART, redis-server.service, [databases, 16, 10]]

disables_aof_live:
  state: {wanted: {appendonly: 'no'}, on_disk: {appendonly: 'yes'}, running: {appendonly: 'yes'}}
  steps:
    - [REDIS_SWITCH_AOF, 'no']
    - [FILE_WRITE, /etc/redis/redis.conf]

empty_server_without_persistence_restarts_without_snapshot:
  spec: {force_restart: true}
  state: {wanted: {save: ''}, on_disk: {save: ''}, running: {save: ''}}
  steps:
    - [UNIT_RESTART, redis-server.service]

enables_aof_before_restart:
  # The AOF must be complete before the restart loads it.
  state: {wanted: {appendonly: 'yes', databases: '32'}, keys: 5, databases: [0]}
  steps:
    - [REDIS_SWITCH_AOF, 'yes']
    - [FILE_WRITE, /etc/redis/redis.conf]
    - [UNIT_RESTART, redis-server.service, [databases, 16, 32]]

enables_aof_directly_on_stopped_empty_server:
  state: {wanted: {appendonly: 'yes'}, running: null, running_version: null}
  steps:
    - [FILE_WRITE, /etc/redis/redis.conf]
    - [UNIT_START, redis-server.service]

enables_aof_live:
  state: {wanted: {appendonly: 'yes'}, keys: 5}
  steps:
    - [REDIS_SWITCH_AOF, 'yes']
    - [FILE_WRITE, /etc/redis/redis.conf]

primary_without_sentinel_saves_snapshot_before_restart:
  # Without persistence it would restart empty, and its replicas would drop their keys.
  deployment: {is: {me: 10.0.0.1 6379}}
  spec: {force_restart: true}
  state: {replicaof: '', keys: 7, running: {save: ''}, wanted: {save: ''}, on_disk: {save: ''}}
  steps:
    - [UNIT_RESTART, redis-server.service]
  snapshot: true

refuses_appenddirname_change_with_data:
  state:
    wanted: {appendonly: 'yes', appenddirname: other}
    on_disk: {appendonly: 'yes'}
    running: {appendonly: 'yes', appenddirname: appendonlydir}
    keys: 5
    databases: [0]
  refused: [REDIS_DATA_PATH_CHANGED, [appenddirname, other, appendonlydir]]

refuses_data_directory_change_of_stopped_server_with_data:
  state: {wanted: {dir: /srv/redis}, has_data_files: true, data: {has_data: true, keys: 5}, running: null, running_version: null}
  refused: [REDIS_DATA_PATH_CHANGED, [redis_data_dir, /srv/redis, /var/lib/redis]]

refuses_data_directory_change_with_data:
  state: {wanted: {dir: /srv/redis}, keys: 5, databases: [0]}
  refused: [REDIS_DATA_PATH_CHANGED, [redis_data_dir, /srv/redis, /var/lib/redis]]

refuses_dbfilename_change_with_data:
  state: {wanted: {dbfilename: other.rdb}, keys: 5, databases: [0]}
  refused: [REDIS_DATA_PATH_CHANGED, [dbfilename, other.rdb, dump.rdb]]

refuses_fewer_databases_than_in_use:
  state: {wanted: {databases: '4'}, keys: 1, databases: [0, 9]}
  refused: [REDIS_DATABASE_HAS_KEYS, [databases, 4, 9]]

refuses_one_database_fewer_than_in_use:
  state: {wanted: {databases: '9'}, keys: 1, databases: [0, 9]}
  refused: [REDIS_DATABASE_HAS_KEYS, [9, 10]]

replica_without_persistence_restarts_without_snapshot:
  # It resynchronizes from its primary.
  deployment: {}
  spec: {force_restart: true}
  state: {keys: 7, running: {save: ''}, wanted: {save: ''}, on_disk: {save: ''}}
  steps:
    - [UNIT_RESTART, redis-server.service]

restart_with_save_points_needs_no_extra_snapshot:
  spec: {force_restart: true}
  state: {keys: 5}
  steps:
    - [UNIT_RESTART, redis-server.service]

restarts_without_snapshot_when_aof_is_on:
  spec: {force_restart: true}
  state:
    wanted: {save: '', appendonly: 'yes'}
    on_disk: {save: '', appendonly: 'yes'}
    running: {save: '', appendonly: 'yes'}
    keys: 5
  steps:
    - [UNIT_RESTART, redis-server.service]

resumes_enabling_aof_before_file_was_written:
  state: {wanted: {appendonly: 'yes'}, running: {appendonly: 'yes'}}
  steps:
    - [FILE_WRITE, /etc/redis/redis.conf]

saves_snapshot_before_restart_without_persistence:
  state: {wanted: {databases: '32', save: ''}, on_disk: {save: ''}, running: {save: ''}, keys: 5, databases: [0]}
  steps:
    - [FILE_WRITE, /etc/redis/redis.conf]
    - [UNIT_RESTART, redis-server.service, [databases, 16, 32]]
  snapshot: true

starts_server_without_config_file_before_enabling_aof:
  # The packaged defaults do not write an AOF.
  state: {wanted: {appendonly: 'yes'}, on_disk: null, running: null, running_version: null, has_data_files: true}
  steps:
    - [FILE_WRITE, /etc/redis/redis.conf, 'no']
    - [UNIT_START, redis-server.service]
    - [REDIS_SWITCH_AOF, 'yes']
    - [FILE_WRITE, /etc/redis/redis.conf]

starts_stopped_server_before_enabling_aof:
  state: {wanted: {appendonly: 'yes'}, running: null, running_version: null, has_data_files: true}
  steps:
    - [FILE_WRITE, /etc/redis/redis.conf, 'no']
    - [UNIT_START, redis-server.service]
    - [REDIS_SWITCH_AOF, 'yes']
    - [FILE_WRITE, /etc/redis/redis.conf]
