---
# What the role derives from its variables. Tasks read these names and decide nothing themselves.

# -- the server's settings: the baseline, what the inventory lays over it, what only the toolkit may say
__redis_computed:
  bind: "{{ redis_bind }}"
  port: "{{ 0 if __redis_deployment.tls == 'required' else redis_port }}"
  requirepass: "{{ redis_password }}"
  masterauth: "{{ redis_password if redis_default_user | bool else redis_password | cistern.core.redis_link_password('cistern-replica') }}"
  dir: "{{ redis_data_dir }}"
  logfile: "{{ redis_log_file }}"
  pidfile: "/run/{{ __redis_name }}/redis-server.pid"
# where the others find it, whatever address its connections come from
__redis_announced:
  replica-announce-ip: "{{ __redis_me.address }}"
  replica-announce-port: "{{ redis_announce_port | int or __redis_own_port }}"
# a node of a cluster finds its own address when it meets the others; what they are told is where clients are sent
__redis_clustered: >-
  {{ {'cluster-enabled': true}
     | combine({'cluster-announce-ip': __redis_me.address} if __redis_me.address is match('[0-9.]+$|.*:') else {},
               {'cluster-announce-port': redis_announce_port | int} if redis_announce_port | int else {}) }}
__redis_settings: >-
  {{ __redis_baseline
     | combine(__redis_mode_baseline[redis_mode], __redis_tls_baseline, redis_config, redis_group_config, redis_host_config,
               __redis_computed, __redis_tls_settings,
               {} if redis_default_user | bool else {'masteruser': 'cistern-replica'},
               __redis_announced if __redis_is_replicated else {}, __redis_clustered if __redis_mode.has_slots else {}) }}

# -- the deployment, as the check found it; the servers say who is primary
__redis_mode: "{{ redis_mode | cistern.core.redis_mode }}"
__redis_is_replicated: "{{ __redis_mode.replicated }}"
__redis_is_linked: "{{ __redis_mode.linked }}"
# what the machines have said may tell how far one is on its way
__redis_deployments: "{{ (__redis_due if __redis_due.deployments is defined else __redis_check).deployments }}"
__redis_deployment: "{{ __redis_deployments[redis_deployment] }}"
__redis_me: "{{ __redis_deployment.nodes | selectattr('host', 'equalto', inventory_hostname) | first }}"
# the Sentinels may have another password than what this host says; asked in one expression, as a name that stands for
# all variables of a host would have all of them evaluated
__redis_sentinel_password: >-
  {{ hostvars[__redis_deployment.sentinels[0].host].redis_sentinel_password
     | default(hostvars[__redis_deployment.sentinels[0].host].redis_password)
     if __redis_deployment.sentinels else redis_sentinel_password }}
__redis_has_instance: "{{ inventory_hostname in __redis_check.instances }}"
__redis_runs_sentinel: "{{ inventory_hostname in __redis_check.sentinels }}"

# -- names: the packaged ones for the unnamed instance, the packaged template unit's for a named one
__redis_name: "redis{{ '-' ~ redis_instance if redis_instance else '' }}"
__redis_unit: "redis-server{{ '@' ~ redis_instance if redis_instance else '' }}.service"

# -- the machine that the instance runs on, as the check found it: instances on it, and which of them acts for it
__redis_machine: "{{ __redis_check.machines[inventory_hostname] }}"
__redis_kernel:
  vm.overcommit_memory: 1
  # the kernel cuts every listen queue to this; its own default is 4096
  net.core.somaxconn: "{{ [4096, __redis_machine.tcp_backlog] | max }}"
  transparent_hugepage: madvise

# -- programs of the machine that log in to its servers, each as a user of its own: with these rights, where it is wanted. Its
# password is made on the machine, one for all the servers there, in a file of root that systemd hands to the program.
__redis_local_users:
  cistern-exporter:
    wanted: "{{ groups.monitoring | default([]) != [] }}"
    # what redis_exporter asks for; CONFIG is not among it, which tells passwords
    rules: >-
      +ping +info +client|setname +slowlog|len +slowlog|get +latency|latest +latency|histogram
      {{- ' +cluster|info' if __redis_mode.has_slots else '' }}
    sentinel_rules: >-
      {{ '+ping +info +client|setname +sentinel|masters +sentinel|sentinels +sentinel|slaves +sentinel|ckquorum'
         if monitoring_sentinels | default(true) | bool else '' }}
  cistern-report:
    wanted: "{{ groups.monitoring | default([]) != [] and cache_families | default({}) is not none }}"
    # names, times and sizes of keys; no command that reads a value, and none that writes
    rules: >-
      +ping +info +select +scan +pttl +type +memory|usage ~*
      {{- ' +cluster|nodes +readonly +asking' if __redis_mode.has_slots else '' }}
  cistern-backup:
    wanted: "{{ __redis_is_backed_up }}"
    # a copy by SYNC, and some values to compare it with; no command that writes
    rules: >-
      +ping +info +select +sync +replconf +randomkey +pttl +memory|usage +type +get +lrange +smembers +zrange +hgetall +xrange ~*
      {{- __redis_backup_cluster_rules if __redis_mode.has_slots else '' }}
  cistern-warm:
    # the keys of the families that are filled, and no others; without one, nobody is wanted
    wanted: true
    rules: "{{ cache_families | default({}) | cistern.core.cache_warm_rules(__redis_mode.has_slots) }}"

# -- users that the inventory declares
__redis_declared_users: >-
  {{ redis_users | cistern.core.redis_declared_users(cache_families | default({}), __redis_mode.has_slots) }}

# -- users in place of `default`, where that is off
__redis_link_users: "{{ [] if redis_default_user | bool else redis_password | cistern.core.redis_link_users(redis_mode) }}"

# -- what the machine has told of itself
__redis_facts: "{{ __redis_observed.facts }}"

# -- packages: redis-server needs redis-tools of the same version; what tells of the keys of a cache and what takes
# backups need python3-redis
__redis_packages: >-
  {{ ['redis-server', 'redis-tools'] + (['redis-sentinel'] if __redis_runs_sentinel else [])
     + (['python3-redis'] if __redis_local_users['cistern-report'].wanted or __redis_is_backed_up else [])
     + (['python3-cryptography'] if __redis_speaks_tls else []) }}
__redis_repositories:
  redis.io:
    uri: https://packages.redis.io/deb
    suite: "{{ __redis_facts.release }}"
    components: [main]
    key: https://packages.redis.io/gpg
  repository: "{{ redis_apt_repository }}"
__redis_repository: "{{ __redis_repositories[redis_package_source] | default({}) }}"
# packages that are missing, or whose version is not the pinned one
__redis_wanted_packages: "{{ __redis_packages | cistern.core.redis_wanted_packages(__redis_facts.packages, redis_version) }}"
# an instance that was asked before its neighbour changed the packages of their machine has still to be looked at
__redis_differs: "{{ __redis_observed.instance.differs or __redis_wanted_packages != [] }}"
# the pin and the source, each absent where the inventory does not ask for it; a key from an address is fetched by a task
__redis_has_source: "{{ redis_package_source != 'distribution' }}"
__redis_has_local_key: "{{ __redis_has_source and __redis_repository.key is not match('https?://') }}"
__redis_key_path: /etc/apt/keyrings/cistern-redis.asc
__redis_apt_files:
  - template: etc/apt/preferences.d/redis.pref.j2
    path: /etc/apt/preferences.d/cistern-redis.pref
    owner: root
    group: root
    mode: '0644'
    absent: "{{ redis_version == '' }}"
  - template: etc/apt/sources.list.d/redis.sources.j2
    path: /etc/apt/sources.list.d/cistern-redis.sources
    owner: root
    group: root
    mode: '0644'
    absent: "{{ not __redis_has_source }}"
__redis_key_files:
  - {source: "{{ __redis_repository.key | default('') }}", path: "{{ __redis_key_path }}", owner: root, group: root, mode: '0644'}
# of a key that a task fetches nobody knows beforehand more than where it lies
__redis_fetched_key: {path: "{{ __redis_key_path }}", owner: root, group: root, mode: '0644'}
__redis_observed_files: >-
  {{ __redis_apt_files + (__redis_key_files if __redis_has_local_key else [__redis_fetched_key] if __redis_has_source else []) }}
# a skipped task costs a worker a host: what writes the source goes on with the packages
__redis_packages_file: "{{ 'packages_source.yml' if __redis_facts.differing_files != [] else 'packages.yml' }}"
__redis_cares_for_version: "{{ redis_version != '' or redis_package_hold | bool }}"
__redis_looks_after_packages: >-
  {{ ansible_check_mode or __redis_cares_for_version or __redis_wrongly_held != [] or not __redis_machine.unnamed }}
__redis_apt: {version: "{{ redis_version }}", hold: "{{ redis_package_hold | bool }}"}
__redis_wrongly_held: "{{ __redis_facts.packages | cistern.core.redis_wrongly_held(redis_package_hold | bool) }}"
# what tells, with what a machine says of itself, whether a run has anything to do there
__redis_due_args:
  instance: {packages: "{{ __redis_packages }}", apt: "{{ __redis_apt }}"}
  sentinel: {packages: "{{ __redis_sentinel_packages }}", apt: "{{ __redis_apt }}"}

# -- files, each from the template of the same path below templates/; without a template it is a folder
__redis_conf:
  template: etc/redis/redis.conf.j2
  path: "/etc/redis/{{ __redis_name }}.conf"
  owner: redis
  group: redis
  mode: '0640'
# CONFIG REWRITE, which every failover runs, creates a temporary file here. These are the package's permissions.
__redis_config_directory: {path: /etc/redis, owner: redis, group: redis, mode: '2770'}
__redis_instance_files:
  - "{{ __redis_config_directory }}"
  - {path: "{{ redis_data_dir }}", owner: redis, group: redis, mode: '0750'}
  - template: etc/systemd/system/redis-server.service.d/cistern.conf.j2
    path: "/etc/systemd/system/{{ __redis_unit }}.d/cistern.conf"
    unit: true
    owner: root
    group: root
    mode: '0644'
  - template: etc/systemd/system/redis-server.service.d/cistern-restart.conf.j2
    path: "/etc/systemd/system/{{ __redis_unit }}.d/cistern-restart.conf"
    # read when the server has failed: nobody restarts for it
    manager: true
    owner: root
    group: root
    mode: '0644'
  - template: etc/systemd/system/redis-server.service.d/cistern-sandbox.conf.j2
    path: "/etc/systemd/system/{{ __redis_unit }}.d/cistern-sandbox.conf"
    # in effect from the next start on: an upgrade of the toolkit restarts nobody
    manager: true
    owner: root
    group: root
    mode: '0644'
  - template: etc/systemd/system/redis-server.service.d/cistern-oom.conf.j2
    path: "/etc/systemd/system/{{ __redis_unit }}.d/cistern-oom.conf"
    unit: true
    # in a container, systemd may not lower it, and the unit would not start
    unless_container: true
    owner: root
    group: root
    mode: '0644'
  - "{{ __redis_start_guard_members }}"
  - template: etc/systemd/system/redis-server.service.d/cistern-start-guard.conf.j2
    path: "/etc/systemd/system/{{ __redis_unit }}.d/cistern-start-guard.conf"
    manager: true
    owner: root
    group: root
    mode: '0644'
    absent: "{{ not __redis_is_linked }}"
  - template: etc/logrotate.d/redis.j2
    path: "/etc/logrotate.d/{{ __redis_name }}-cistern"
    owner: root
    group: root
    mode: '0644'
    absent: "{{ not __redis_log_is_moved }}"
__redis_start_guard_members:
  template: var/lib/cistern-start-guard/redis-server.service.json.j2
  path: "/var/lib/cistern-start-guard/{{ __redis_unit }}.json"
  owner: root
  group: root
  mode: '0644'
  absent: "{{ not __redis_is_linked }}"
# The guard has its own copy of the shared modules, so that a run of another playbook cannot prevent Redis from starting.
__redis_start_guard_program: >-
  {{ [{'path': '/var/lib/cistern-start-guard', 'owner': 'redis', 'group': 'redis', 'mode': '0750'}]
     + '/usr/local/lib/cistern_start_guard' | cistern.core.program_files('redis/start_guard') }}
__redis_kernel_files:
  - template: etc/sysctl.d/60-redis.conf.j2
    path: /etc/sysctl.d/60-redis.conf
    owner: root
    group: root
    mode: '0644'
    absent: "{{ not redis_kernel | bool }}"
  - template: etc/tmpfiles.d/redis.conf.j2
    path: /etc/tmpfiles.d/redis-hugepages.conf
    owner: root
    group: root
    mode: '0644'
    absent: "{{ not redis_kernel | bool }}"
__redis_upgrade_files:
  - template: etc/apt/apt.conf.d/60cistern-redis.j2
    path: /etc/apt/apt.conf.d/60cistern-redis
    owner: root
    group: root
    mode: '0644'
    absent: "{{ redis_unattended_upgrades | bool }}"
  - template: etc/needrestart/conf.d/cistern-redis.conf.j2
    path: /etc/needrestart/conf.d/cistern-redis.conf
    owner: root
    group: root
    mode: '0644'
    absent: "{{ redis_unattended_upgrades | bool }}"
__redis_moved_log_files:
  - {path: "{{ redis_log_file | dirname }}", owner: redis, group: adm, mode: '2750'}
# the packaged logrotate rule covers /var/log/redis/redis-server*.log
__redis_log_is_moved: "{{ redis_log_file != '' and redis_log_file is not match('/var/log/redis/redis-server[^/]*\\.log$') }}"
__redis_files: >-
  {{ (__redis_start_guard_program if __redis_is_linked else [])
     + __redis_instance_files
     + __redis_tls_files
     + (__redis_moved_log_files if __redis_log_is_moved else [])
     + (__redis_kernel_files + __redis_upgrade_files if __redis_machine.is_owner else []) }}

__redis_monitor: "{{ __redis_monitor_baseline | combine(redis_sentinel_config) }}"
# twice the time in which the others find it gone, so that they have agreed and acted
__redis_restart_seconds: >-
  {{ (__redis_monitor['down-after-milliseconds'] | int + 499) // 500 if __redis_mode.has_sentinels
     else (__redis_settings['cluster-node-timeout'] | default(15000, true) | int + 499) // 500 if __redis_mode.has_slots else 1 }}

# -- what the module redis_config is told of the instance, in each of its phases
__redis_instance_args:
  host: "{{ inventory_hostname }}"
  deployment_name: "{{ redis_deployment }}"
  confirm: "{{ cistern_confirm | default([]) }}"
  unit: "{{ __redis_unit }}"
  conf: "{{ dict(__redis_conf, vars={'settings': __redis_settings}) }}"
  conf_template: "{{ redis_conf_template }}"
  baseline: >-
    {{ dict((__redis_baseline | combine(__redis_mode_baseline[redis_mode])).items()
            | rejectattr(0, 'in', redis_config | combine(redis_group_config, redis_host_config))) }}
  files: "{{ __redis_files }}"
  kernel: "{{ __redis_kernel if redis_kernel | bool and __redis_machine.is_owner else {} }}"
  addresses: "{{ redis_bind }}"
  port: "{{ __redis_own_port }}"
  password: "{{ redis_password }}"
  certificate: "{{ __redis_certificate if __redis_speaks_tls else {} }}"
  users: "{{ (__redis_local_users | cistern.core.redis_users('rules')) + __redis_declared_users + __redis_link_users }}"
  default_user: "{{ redis_default_user | bool }}"
  former_users: "{{ redis_users | cistern.core.redis_former_users(redis_users_policy) }}"
  deployment: >-
    {{ dict(__redis_deployment, me=__redis_me.endpoint) if __redis_is_linked else {} }}
  sentinel_password: "{{ __redis_sentinel_password }}"

# -- hosts where a run changed something, or something waits for a restart; and whether one of them is of this deployment
__redis_changed: >-
  {{ (ansible_play_hosts_all | map('extract', hostvars) | selectattr('__redis_configured.changed', 'defined')
      | selectattr('__redis_configured.changed') | map(attribute='inventory_hostname') | list)
     | union(__redis_restarting) }}
__redis_deployment_changes: >-
  {{ redis_deployment in __redis_changed | map('extract', hostvars) | map(attribute='redis_deployment') }}
__redis_settles: "{{ __redis_restarting != [] or (__redis_is_linked and __redis_deployment_changes) or __redis_cluster_differs }}"

# -- rolling restarts: hosts with something that waits for one (a verb names them itself), and the batch of each
__redis_pending: >-
  {{ ansible_play_hosts_all | map('extract', hostvars) | selectattr('__redis_configured.pending', 'defined')
     | rejectattr('__redis_configured.pending', 'equalto', []) | map(attribute='inventory_hostname') | list }}
__redis_restarting: "{{ __redis_pending if redis_restart_policy == 'rolling' else [] }}"
# where a restart is only reported, a server may still listen where it did
__redis_proven_at: "{{ ansible_play_hosts | difference([] if redis_restart_policy == 'rolling' else __redis_pending) }}"
__redis_batches: "{{ __redis_restarting | cistern.core.redis_batches(hostvars) }}"

# -- A deployment stops changing once a member has failed, in any play. A host that was down from the start does not count.
__redis_failed_hosts: >-
  {{ ansible_play_hosts_all | difference(ansible_play_hosts) | difference(__redis_due.due.unreachable | default([])) }}
__redis_halted_deployments: >-
  {{ __redis_failed_hosts | map('extract', hostvars) | selectattr('redis_deployment', 'defined') | map(attribute='redis_deployment') | list }}
__redis_is_halted: "{{ redis_deployment in __redis_halted_deployments }}"
