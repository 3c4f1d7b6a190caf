detects_shared_data_directory_after_normalizing_path:
  hosts:
    a: {machine: m, says: {redis_data_dir: /srv/redis}}
    b: {machine: m, says: {redis_instance: b, redis_port: 6380, redis_data_dir: //srv/x/..//redis/}}
    c: {machine: other, says: {redis_data_dir: /srv/redis}}
  errors:
    - [REDIS_PATH_DUPLICATE, redis_data_dir, [/srv/redis, a, m], '[a, b]']

detects_shared_data_directory_through_symlink:
  hosts:
    a: {machine: m, observed: {resolved_paths: {/srv/a: /mnt/data}}, says: {redis_data_dir: /srv/a}}
    b: {machine: m, observed: {resolved_paths: {/srv/b: /mnt/data}}, says: {redis_instance: b, redis_port: 6380, redis_data_dir: /srv/b}}
  errors:
    - [REDIS_PATH_DUPLICATE, redis_data_dir, [/mnt/data, a, m]]

empty_paths_do_not_conflict:
  common: {redis_log_file: '', redis_config: {unixsocket: '', aclfile: ''}}
  hosts:
    a: {machine: m}
    b: {machine: m, says: {redis_instance: two, redis_port: 6380}}

rejects_acl_file_shared_by_two_instances:
  common: {redis_config: {aclfile: /etc/redis/users.acl}}
  hosts:
    a: {machine: m}
    b: {machine: m, says: {redis_instance: b, redis_port: 6380}}
  errors:
    - [REDIS_PATH_DUPLICATE, aclfile, redis_config, [/etc/redis/users.acl, a, m]]

rejects_data_and_logs_in_shared_system_directories:
  hosts:
    a: {says: {redis_data_dir: /var/lib/, redis_log_file: /var/log/redis.log}}
    b: {says: {redis_data_dir: /srv/redis, redis_log_file: /var/log/cache/redis.log, redis_sentinel_log_file: /var//log/sentinel.log}}
  errors:
    - [REDIS_PATH_IN_SYSTEM_DIR, redis_data_dir, /var/lib, '[a]']
    - [REDIS_PATH_IN_SYSTEM_DIR, redis_log_file, /var/log, '[a]']
    - [REDIS_PATH_IN_SYSTEM_DIR, redis_sentinel_log_file, /var/log, '[b]']

rejects_data_directory_shared_by_two_instances:
  hosts:
    a: {machine: m}
    b: {machine: m, origins: [redis_data_dir], says: {redis_instance: b, redis_port: 6380, redis_data_dir: /var/lib/redis}}
  errors:
    - [REDIS_PATH_DUPLICATE, redis_data_dir, 'hosts.yml:1', [/var/lib/redis, a, m]]

rejects_data_directory_that_is_aof_directory_of_other_instance:
  hosts:
    a: {machine: m}
    b: {machine: m, says: {redis_instance: appendonlydir, redis_port: 6380}}
  errors:
    - [REDIS_PATH_DUPLICATE, redis_data_dir, appenddirname, [/var/lib/redis/appendonlydir, a, m]]

rejects_directories_that_root_trusts:
  hosts:
    a: {says: {redis_data_dir: /etc/cron.d}}
    b: {says: {redis_log_file: /usr/local/sbin/redis.log}}
    c: {says: {redis_data_dir: /usr/local/redis/data}}
  errors:
    - [REDIS_PATH_IN_SYSTEM_DIR, redis_data_dir, /etc/cron.d, '[a]']
    - [REDIS_PATH_IN_SYSTEM_DIR, redis_log_file, /usr/local/sbin, '[b]']

rejects_log_file_shared_by_instance_and_sentinel:
  common: {redis_password: long.enough.for.all, redis_mode: sentinel}
  hosts:
    a: {machine: 10.0.0.1, says: {redis_log_file: /var/log/redis/redis-sentinel.log}}
    b: {machine: 10.0.0.2}
    c: {machine: 10.0.0.3, says: {redis_sentinel_bind: [10.0.0.99], redis_port: 26379, redis_bind: [10.0.0.3]}}
  errors:
    - [REDIS_PATH_DUPLICATE, redis_log_file, redis_sentinel_log_file, [/var/log/redis/redis-sentinel.log, a, 10.0.0.1], '[a]']

rejects_path_outside_sandbox_and_relative_log_file:
  hosts: {a: {says: {redis_data_dir: /home/redis, redis_log_file: log}}}
  errors:
    - [REDIS_PATH_OUTSIDE_SANDBOX, redis_data_dir, /home, /srv/redis, '[a]']
    - [VAR_PATH_NOT_ABSOLUTE, redis_log_file, log, '[a]']

rejects_files_that_the_sandbox_hides:
  hosts:
    a: {says: {redis_config: {aclfile: /home/ops/users.acl}}}
    b: {says: {redis_config: {include: [/etc/redis/a.conf, /var/tmp/b.conf]}}}
  errors:
    - [REDIS_PATH_OUTSIDE_SANDBOX, aclfile, /home, '[a]']
    - [REDIS_PATH_OUTSIDE_SANDBOX, include, /var/tmp, '[b]']

rejects_unix_socket_that_clients_cannot_reach:
  hosts:
    a: {says: {redis_config: {unixsocket: /tmp/a.sock}}}
    b: {says: {redis_config: {unixsocket: /run/redis/../b.sock}}}
    c: {says: {redis_config: {unixsocket: /run/redis/php/c.sock}}}
    d: {says: {redis_instance: two, redis_config: {unixsocket: /run/redis/d.sock}}}
    e: {says: {redis_config: {unixsocket: /var/run/redis/e.sock}}}
    f: {says: {redis_instance: two, redis_config: {unixsocket: /run/redis-two/f.sock}}}
    g: {says: {redis_config: {unixsocket: /var/lib/redis/g.sock}}}
  errors:
    - [REDIS_PATH_OUTSIDE_SANDBOX, unixsocket, /tmp, /run/redis/a.sock, '[a]']
    - [REDIS_PATH_OUTSIDE_SANDBOX, unixsocket, /run/redis/b.sock, '[b]']
    - [REDIS_PATH_OUTSIDE_SANDBOX, unixsocket, /run/redis/c.sock, '[c]']
    - [REDIS_PATH_OUTSIDE_SANDBOX, unixsocket, /run/redis-two/d.sock, '[d]']

rejects_unix_socket_shared_by_two_instances:
  common: {redis_config: {unixsocket: /run/redis/redis.sock}}
  hosts:
    a: {machine: m}
    b: {machine: m, says: {redis_instance: b, redis_port: 6380}}
  errors:
    - [REDIS_PATH_OUTSIDE_SANDBOX, unixsocket, /run/redis-b/redis.sock, '[b]']
    - [REDIS_PATH_DUPLICATE, unixsocket, redis_config, [/run/redis/redis.sock, a, m]]

reports_every_path_shared_by_two_instances:
  common: {redis_config: {unixsocket: /run/redis/redis.sock, aclfile: /etc/redis/users.acl}}
  hosts:
    a: {machine: m}
    b: {machine: m, says: {redis_instance: b, redis_port: 6380, redis_log_file: /var/log/redis/redis-server.log}}
  errors:
    - [REDIS_PATH_OUTSIDE_SANDBOX, unixsocket, '[b]']
    - [REDIS_PATH_DUPLICATE, redis_log_file, [/var/log/redis/redis-server.log, a, m]]
    - [REDIS_PATH_DUPLICATE, unixsocket, redis_config, [/run/redis/redis.sock, a, m]]
    - [REDIS_PATH_DUPLICATE, aclfile, redis_config, [/etc/redis/users.acl, a, m]]

sandbox_check_compares_whole_path_components:
  hosts:
    a: {says: {redis_data_dir: /tmpfs/redis, redis_log_file: ''}}
    b: {says: {redis_data_dir: /tmp, redis_log_file: /run/user/x.log}}
  errors:
    - [REDIS_PATH_OUTSIDE_SANDBOX, redis_data_dir, /tmp, /srv/redis, '[b]']
    - [REDIS_PATH_OUTSIDE_SANDBOX, redis_log_file, /run/user, /srv/redis, '[b]']
