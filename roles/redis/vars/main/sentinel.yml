---
# What is derived for Sentinels from the role's variables and from what the check found. One Sentinel on a machine; it may
# watch several deployments, whose own settings stand in the variables of their hosts.

__redis_sentinel_here: "{{ __redis_check.sentinels[inventory_hostname] }}"
__redis_sentinel_deployments: "{{ __redis_sentinel_here.deployments | map('extract', __redis_deployments) | list }}"
# where the others find it; how far TLS is introduced, the machines have said
__redis_sentinel_me: "{{ __redis_sentinel_deployments[0].sentinels | selectattr('host', 'equalto', inventory_hostname) | first }}"
__redis_monitor_names: >-
  {{ (__redis_check.deployments.values() | list + __redis_check.leaving.instances.values() | list) | map(attribute='monitor') | unique }}

# -- sentinel.conf
__redis_sentinel_settings: "{{ __redis_sentinel_computed | combine(__redis_sentinel_tls_settings if __redis_sentinel_speaks_tls else {}) }}"
__redis_sentinel_computed:
  bind: "{{ redis_sentinel_bind }}"
  port: "{{ 0 if __redis_sentinel_speaks_tls else redis_sentinel_port }}"
  protected-mode: true
  requirepass: "{{ redis_sentinel_password }}"
  dir: /var/lib/redis
  logfile: "{{ redis_sentinel_log_file }}"
  pidfile: /run/sentinel/redis-sentinel.pid
# one address that is a name, and Sentinel has to look names up and tell others of names
__redis_sentinel_addresses: >-
  {{ [redis_address] + (__redis_sentinel_deployments | map(attribute='nodes') | flatten | map(attribute='address') | list)
     + (__redis_sentinel_deployments | map(attribute='sentinels') | flatten | map(attribute='address') | list) }}
__redis_sentinel_by_name: "{{ __redis_sentinel_addresses | reject('match', '[0-9.]+$|.*:') | list != [] }}"
__redis_sentinel_own:
  sentinel-pass: "{{ redis_sentinel_password }}"
  announce-ip: "{{ __redis_sentinel_me.address }}"
  announce-port: "{{ __redis_sentinel_me.port }}"
  resolve-hostnames: "{{ 'yes' if __redis_sentinel_by_name else 'no' }}"
  announce-hostnames: "{{ 'yes' if __redis_sentinel_by_name else 'no' }}"
# whether this run has changed an instance that it watches
__redis_sentinel_sees_a_change: >-
  {{ __redis_changed | map('extract', hostvars) | map(attribute='redis_deployment')
     | intersect(__redis_sentinel_here.deployments) != [] }}

# -- what the machine told last; a question that was skipped has told nothing
__redis_sentinel_last: "{{ __redis_sentinel_observed if 'sentinel' in __redis_sentinel_observed | default({}) else __redis_observed }}"
__redis_sentinel_facts: "{{ __redis_sentinel_last.facts }}"

# -- packages: on a machine with instances they are there already
__redis_sentinel_packages: "{{ ['redis-sentinel', 'redis-tools'] + (['python3-cryptography'] if __redis_sentinel_is_certified else []) }}"
__redis_sentinel_wanted_packages: >-
  {{ __redis_sentinel_packages
     | cistern.core.redis_wanted_packages(__redis_sentinel_facts.packages, redis_version) }}
__redis_sentinel_differs: "{{ __redis_sentinel_last.sentinel.differs or __redis_sentinel_wanted_packages != [] }}"

# -- files, each from the template of the same path below templates/ or from a file on the controller
__redis_sentinel_conf:
  template: etc/redis/sentinel.conf.j2
  path: /etc/redis/sentinel.conf
  owner: redis
  group: redis
  mode: '0640'
__redis_sentinel_has_hooks: "{{ redis_sentinel_notification_script != '' or redis_sentinel_reconfig_script != '' }}"
__redis_sentinel_hook_files:
  - source: "{{ redis_sentinel_notification_script }}"
    path: /usr/local/lib/cistern/sentinel-notification
    owner: root
    group: root
    mode: '0755'
    absent: "{{ redis_sentinel_notification_script == '' }}"
  - source: "{{ redis_sentinel_reconfig_script }}"
    path: /usr/local/lib/cistern/sentinel-reconfig
    owner: root
    group: root
    mode: '0755'
    absent: "{{ redis_sentinel_reconfig_script == '' }}"
__redis_sentinel_folders:
  - {path: /usr/local/lib/cistern, owner: root, group: root, mode: '0755'}
__redis_sentinel_log_folders:
  - {path: "{{ redis_sentinel_log_file | dirname }}", owner: redis, group: adm, mode: '2750'}
# the packaged logrotate rule covers /var/log/redis/redis-sentinel*.log
__redis_sentinel_log_is_moved: >-
  {{ redis_sentinel_log_file != '' and redis_sentinel_log_file is not match('/var/log/redis/redis-sentinel[^/]*\.log$') }}
__redis_sentinel_files: >-
  {{ [__redis_sentinel_unit_file, __redis_sentinel_sandbox_file]
     + (__redis_sentinel_folders if __redis_sentinel_has_hooks else [])
     + (__redis_sentinel_log_folders if __redis_sentinel_log_is_moved else [])
     + __redis_sentinel_hook_files + [__redis_sentinel_logrotate_file]
     + (__redis_sentinel_tls_files if __redis_sentinel_is_certified else [])
     + (__redis_upgrade_files + [__redis_config_directory] if not __redis_has_instance else []) }}
__redis_sentinel_unit_file:
  template: etc/systemd/system/redis-sentinel.service.d/cistern.conf.j2
  path: /etc/systemd/system/redis-sentinel.service.d/cistern.conf
  unit: true
  owner: root
  group: root
  mode: '0644'
# that of an instance, in effect from the next start on
__redis_sentinel_sandbox_file:
  template: etc/systemd/system/redis-server.service.d/cistern-sandbox.conf.j2
  path: /etc/systemd/system/redis-sentinel.service.d/cistern-sandbox.conf
  manager: true
  owner: root
  group: root
  mode: '0644'
__redis_sentinel_logrotate_file:
  template: etc/logrotate.d/redis-sentinel.j2
  path: /etc/logrotate.d/redis-sentinel-cistern
  owner: root
  group: root
  mode: '0644'
  absent: "{{ not __redis_sentinel_log_is_moved }}"

__redis_sentinel_unit: redis-sentinel.service

# -- Sentinels that listen where the inventory says: not one whose restart is only reported
__redis_sentinel_pending: >-
  {{ ansible_play_hosts_all | map('extract', hostvars) | selectattr('__redis_sentinel_changed.pending', 'defined')
     | rejectattr('__redis_sentinel_changed.pending', 'equalto', []) | map(attribute='inventory_hostname') | list }}
__redis_sentinel_proven_at: >-
  {{ __redis_due.due.reached | difference(ansible_play_hosts_all | difference(ansible_play_hosts))
     | difference([] if redis_restart_policy == 'rolling' else __redis_sentinel_pending) }}

# -- what the module redis_sentinel is told, in each of its phases
__redis_sentinel_args:
  unit: "{{ __redis_sentinel_unit }}"
  conf: "{{ __redis_sentinel_conf }}"
  files: "{{ __redis_sentinel_files }}"
  password: "{{ redis_sentinel_password }}"
  users: "{{ __redis_local_users | cistern.core.redis_users('sentinel_rules') }}"
  certificate: "{{ __redis_sentinel_certificate if __redis_sentinel_is_certified else {} }}"
  hooks:
    notification-script: "{{ '' if redis_sentinel_notification_script == '' else __redis_sentinel_hook_files[0].path }}"
    client-reconfig-script: "{{ '' if redis_sentinel_reconfig_script == '' else __redis_sentinel_hook_files[1].path }}"
  deployments: "{{ __redis_sentinel_deployments }}"
  me: "{{ __redis_sentinel_here.address }} {{ __redis_sentinel_here.port }}"
  declared: "{{ __redis_deployments }}"
  leaving: "{{ __redis_check.leaving.instances }}"
  monitor_baseline: "{{ __redis_monitor_baseline }}"
