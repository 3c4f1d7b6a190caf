already_absent_file_needs_no_steps:
  spec: {files: [{path: /etc/systemd/system/x.d/cistern-oom.conf, content: u, owner: root, group: root, mode: '0644', needs_restart: true, absent: true}]}
  steps: []

applies_runtime_setting_without_restart:
  state: {wanted: {maxmemory: '536870912'}}
  steps:
    - [REDIS_SET_CONFIG, [maxmemory, 256mb, 512mb]]
    - [FILE_WRITE, /etc/redis/redis.conf]

check_mode_plans_all_steps_for_new_host:
  # Redis is not installed yet, so no temporary server can evaluate the file.
  state: {version: '', running: null, running_version: null, wanted: null, on_disk: null, kernel: {vm.overcommit_memory: '0'},
          files: {/etc/redis/redis.conf: null, /etc/systemd/system/x.d/cistern.conf: null}, unit: {load: not-found, active: inactive, enabled: ''}}
  steps:
    - [HOST_SET_KERNEL_PARAMETER, [vm.overcommit_memory, 0, 1]]
    - [FILE_WRITE, /etc/systemd/system/x.d/cistern.conf]
    - [UNIT_DAEMON_RELOAD]
    - [FILE_WRITE, /etc/redis/redis.conf]
    - [UNIT_START, redis-server.service]
    - [UNIT_ENABLE, redis-server.service]

configures_and_starts_newly_installed_server:
  state: {on_disk: {maxmemory: '0'}, running: null, running_version: null, files: {/etc/systemd/system/x.d/cistern.conf: null},
          unit: {active: inactive, enabled: enabled}}
  steps:
    - [FILE_WRITE, /etc/systemd/system/x.d/cistern.conf]
    - [UNIT_DAEMON_RELOAD]
    - [FILE_WRITE, /etc/redis/redis.conf]
    - [UNIT_START, redis-server.service]

converged_instance_needs_no_steps:
  steps: []

enables_unit_at_boot:
  state: {unit: {enabled: disabled}}
  steps:
    - [UNIT_ENABLE, redis-server.service]

fixes_file_mode:
  state: {files: {/etc/redis/redis.conf: {mode: '0644'}}}
  steps:
    - [FILE_WRITE, /etc/redis/redis.conf]

installs_and_reloads_renewed_certificate:
  # No other TLS setting changes.
  spec: {certificate: {ca: /etc/ssl/cistern-redis/cache/ca.crt}}
  state:
    certificate_renewal: {code: TLS_CERT_EXPIRING, problem: the certificate expires within 30 days}
    running: {tls-port: '7379'}
    wanted: {tls-port: '7379'}
    on_disk: {tls-port: '7379'}
  steps:
    - [TLS_INSTALL_CERTIFICATE, 30]
    - [TLS_RELOAD_CERTIFICATES]

reloads_certificate_after_interrupted_run:
  # The files are current, but the run was interrupted before the server reloaded them.
  spec: {certificate: {ca: /etc/ssl/cistern-redis/cache/ca.crt}}
  state:
    has_unloaded_certificates: true
    running: {tls-port: '7379'}
    wanted: {tls-port: '7379'}
    on_disk: {tls-port: '7379'}
  steps:
    - [TLS_RELOAD_CERTIFICATES]

reloads_renewed_certificate_when_tls_port_changes:
  # CONFIG SET of a port alone does not reload certificates (applyTLSPort in src/config.c).
  spec: {certificate: {ca: /etc/ssl/cistern-redis/cache/ca.crt}}
  state:
    certificate_renewal: {code: TLS_CERT_EXPIRING, problem: the certificate expires within 30 days}
    running: {tls-port: '7379'}
    wanted: {tls-port: '7380'}
    on_disk: {tls-port: '7380'}
  steps:
    - [TLS_INSTALL_CERTIFICATE, 30]
    - [TLS_RELOAD_CERTIFICATES]
    - [REDIS_SET_CONFIG, [tls-port, 7379, 7380]]

removed_directive_reverts_to_default:
  # A temporary server started with the new file reports the default value.
  state: {wanted: {replica-priority: '100'}, on_disk: {replica-priority: '50'}, running: {replica-priority: '50', slave-priority: '50'}}
  steps:
    - [REDIS_SET_CONFIG, [replica-priority, 50, 100]]
    - [FILE_WRITE, /etc/redis/redis.conf]

reverts_manual_change_in_file:
  state: {on_disk: {maxmemory: '1'}}
  steps:
    - [FILE_WRITE, /etc/redis/redis.conf]

reverts_manual_config_set:
  # The file is correct, so only the running server changes.
  state: {running: {maxmemory: '1'}}
  steps:
    - [REDIS_SET_CONFIG, [maxmemory, 1, 256mb]]

rewrites_unparsable_config_file:
  state: {on_disk: null}
  steps:
    - [FILE_WRITE, /etc/redis/redis.conf]

skips_kernel_parameters_in_container:
  state: {kernel: {vm.overcommit_memory: '0'}, is_container: true}
  steps: []

starts_stopped_server:
  state: {running: null, running_version: null, unit: {active: failed}}
  steps:
    - [UNIT_START, redis-server.service]
