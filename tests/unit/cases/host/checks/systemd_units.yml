accepts_drop_in_setting_exporter_user:
  # Cistern does not set the user of this unit.
  watched:
    a:
      fallback: 10.0.0.1
      found: {overrides: {prometheus-node-exporter.service: {user: [{path: /etc/o.conf, value: bob}]}}}

rejects_drop_in_options_of_sentinel_and_named_instance:
  redis:
    b:
      says:
        redis_mode: sentinel
        redis_instance: x
      found:
        overrides:
          redis-server@x.service:
            exec_start:
              - path: /etc/o.conf
                value: /usr/bin/redis-server /etc/redis/redis-x.conf --hz 20
  sentinels:
    a:
      says:
        redis_mode: sentinel
        redis_instance: x
      found:
        overrides:
          redis-sentinel.service:
            exec_start:
              - path: /etc/p.conf
                value: /usr/bin/redis-sentinel /etc/redis/sentinel.conf --port 5000
  errors:
    - [UNIT_OPTIONS_OVERRIDDEN, /etc/o.conf, b, redis-server@x.service, --hz 20, hz, redis_config]
    - [UNIT_OPTIONS_OVERRIDDEN, /etc/p.conf, a, redis-sentinel.service, --port 5000, redis_sentinel_port]

rejects_drop_in_overriding_exporter_command:
  # The command is not shown, because it can contain a password.
  watched:
    a:
      fallback: 10.0.0.1
      found:
        overrides:
          prometheus-node-exporter.service: {exec_start: [{path: /etc/o.conf, value: /usr/bin/x -redis.password geheim}]}
  errors:
    - [UNIT_EXECSTART_OVERRIDDEN, /etc/o.conf, a, ExecStart, prometheus-node-exporter.service]

rejects_drop_ins_overriding_command_or_user:
  # Command-line options override every configuration file.
  redis:
    a:
      found:
        overrides:
          redis-server.service:
            exec_start:
              - path: /etc/systemd/system/redis-server.service.d/o.conf
                value: /usr/bin/redis-server /etc/redis/redis.conf --supervised systemd --daemonize no --maxclients
                  100 --port 7000 --requirepass "a b"
            user: []
    b:
      found:
        overrides:
          redis-server.service:
            exec_start:
              - path: /etc/o.conf
                value: /opt/redis /etc/redis/redis.conf
    c:
      found:
        overrides:
          redis-server.service:
            exec_start:
              - path: /etc/o.conf
                value: -/usr/bin/redis-server /etc/own
    d:
      found:
        overrides:
          redis-server.service:
            exec_start:
              - path: ''
                value: ''
              - path: /etc/o.conf
                value: x
    e:
      found:
        overrides:
          redis-server.service:
            exec_start: []
            user:
              - path: /etc/o.conf
                value: bob
    f:
      found:
        overrides:
          redis-server.service:
            user:
              - path: /etc/o.conf
                value: redis
            exec_start:
              - path: /etc/o.conf
                value: /usr/bin/redis-server /etc/redis/redis.conf --supervised systemd --daemonize no
    g:
      found:
        overrides:
          redis-server.service:
            exec_start:
              - path: /etc/o.conf
                value: /usr/bin/redis-server /etc/redis/redis.conf --daemonize yes $MORE
    h:
      found:
        overrides:
          redis-server.service:
            exec_start:
              - path: /etc/o.conf
                value: /usr/bin/numactl --interleave=all /usr/bin/redis-server /etc/redis/redis.conf --supervised systemd
    i:
      found:
        overrides:
          redis-server.service:
            exec_start:
              - path: /etc/o.conf
                value: /usr/bin/redis-server /etc/redis/redis.conf --user x on >geheim --sentinel auth-pass y geheim
  errors:
    - [UNIT_OPTIONS_OVERRIDDEN, /etc/systemd/system/redis-server.service.d/o.conf, a, redis-server.service,
       --maxclients 100 --port 7000 --requirepass (hidden), maxclients, 'redis_config, redis_port, redis_password']
    - [UNIT_PROGRAM_OVERRIDDEN, /etc/o.conf, redis-server.service, [b, /opt/redis, /usr/bin/redis-server]]
    - [UNIT_CONFIG_FILE_OVERRIDDEN, /etc/o.conf, redis-server.service, [c, /etc/own, /etc/redis/redis.conf]]
    - [UNIT_EXECSTART_DUPLICATE, /etc/o.conf, d, redis-server.service, ExecStart]
    - [UNIT_USER_OVERRIDDEN, /etc/o.conf, redis-server.service, [e, bob, redis]]
    - [UNIT_OPTIONS_OVERRIDDEN, /etc/o.conf, g, redis-server.service, --daemonize yes $MORE]
    - [UNIT_OPTIONS_OVERRIDDEN, /etc/o.conf, i, redis-server.service, --user (hidden) --sentinel (hidden), user, 'redis_config, sentinel',
       redis_config]

rejects_incomplete_and_malformed_drop_ins:
  redis:
    a: {found: {overrides: {redis-server.service: {exec_start: [{path: /etc/o.conf, value: ''}]}}}}
    b: {found: {overrides: {redis-server.service: {exec_start: [{path: /etc/o.conf, value: /usr/bin/redis-server}]}}}}
    c: {found: {overrides: {redis-server.service: {exec_start: [{path: /etc/o.conf, value: /usr/bin/redis-server --port 1}]}}}}
    d:
      found:
        overrides: {redis-server.service: {exec_start: [{path: /etc/o.conf, value: '/usr/bin/redis-server /etc/redis/redis.conf --hz "2'}]}}
    e:
      found:
        overrides:
          redis-server.service:
            exec_start: [{path: /etc/o.conf, value: /usr/bin/redis-server /etc/redis/redis.conf daemonize yes --port 1 --port 2}]
    f:
      found:
        overrides:
          redis-server.service:
            exec_start: [{path: /etc/o.conf, value: '!!/usr/bin/redis-server /etc/redis/redis.conf --include /etc/x --masterauth'}]
    g:
      found:
        overrides:
          redis-server.service:
            exec_start: [{path: /etc/o.conf, value: /usr/bin/redis-server /etc/redis/redis.conf}]
            user: [{path: /etc/o.conf, value: redis}, {path: /etc/p.conf, value: root}]
  errors:
    - [UNIT_PROGRAM_OVERRIDDEN, /etc/o.conf, redis-server.service, [a, /usr/bin/redis-server]]
    - [UNIT_CONFIG_FILE_OVERRIDDEN, /etc/o.conf, redis-server.service, [b, /etc/redis/redis.conf]]
    - [UNIT_CONFIG_FILE_OVERRIDDEN, /etc/o.conf, redis-server.service, [c, /etc/redis/redis.conf]]
    - [UNIT_OPTIONS_OVERRIDDEN, /etc/o.conf, d, redis-server.service, --hz "2, hz, redis_config]
    - [UNIT_OPTIONS_OVERRIDDEN, /etc/o.conf, e, redis-server.service, daemonize yes --port 1 --port 2, redis_port]
    - [UNIT_OPTIONS_OVERRIDDEN, /etc/o.conf, f, redis-server.service, --include /etc/x --masterauth, 'redis_config, redis_password']
    - [UNIT_USER_OVERRIDDEN, /etc/p.conf, redis-server.service, [g, root, redis]]

rejects_unit_file_running_other_binary:
  redis:
    a: {found: {overrides: {redis-server.service: {unit_file: {path: /etc/systemd/system/redis-server.service, value: /opt/redis-server}}}}}
    b: {found: {overrides: {redis-server.service: {unit_file: {path: /etc/systemd/system/redis-server.service, value: /usr/bin/redis-server}}}}}
  errors:
    - [UNIT_FILE_OVERRIDDEN, redis_instance, a, /etc/systemd/system/redis-server.service, /opt/redis-server, redis-server.service]

rejects_unit_file_without_command:
  redis:
    a: {found: {overrides: {redis-server.service: {unit_file: {path: /etc/systemd/system/redis-server.service, value: ''}}}}}
  errors:
    - [UNIT_FILE_OVERRIDDEN, redis_instance, a, /etc/systemd/system/redis-server.service, redis-server.service]

reports_overriding_unit_file_before_drop_in:
  # The drop-in is reported only if the unit file runs the packaged binary.
  redis:
    a:
      found:
        overrides:
          redis-server.service:
            unit_file: {path: /etc/systemd/system/redis-server.service, value: /opt/redis-server}
            exec_start: [{path: /etc/o.conf, value: /usr/bin/redis-server /etc/own}]
    b:
      found:
        overrides:
          redis-server.service:
            unit_file: {path: /etc/systemd/system/redis-server.service, value: /usr/bin/redis-server}
            exec_start: [{path: /etc/o.conf, value: /usr/bin/redis-server /etc/own}]
  errors:
    - [UNIT_FILE_OVERRIDDEN, redis_instance, a, /etc/systemd/system/redis-server.service, /opt/redis-server, redis-server.service]
    - [UNIT_CONFIG_FILE_OVERRIDDEN, /etc/o.conf, redis-server.service, [b, /etc/own, /etc/redis/redis.conf]]
