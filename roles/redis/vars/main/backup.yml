---
# Backups of an instance: the programs that take and verify them, as units of systemd. What they do is in
# plugins/module_utils/backup/.

__redis_is_backed_up: "{{ redis_backup | default({}, true) != {} }}"
__redis_backup: >-
  {{ {'schedule': 'hourly', 'keep': {'hourly': 24, 'daily': 14, 'weekly': 8}, 'verify': 'weekly', 'environment': {}, 'ssh_key': '',
      'known_hosts': ''} | combine(redis_backup | default({}, true)) }}
__redis_backup_unit: "cistern-redis-backup-{{ __redis_name }}"
__redis_backup_conf: "/etc/cistern/redis-backup-{{ __redis_name }}"
__redis_backup_is_monitored: "{{ __redis_is_backed_up and groups.monitoring | default([]) != [] }}"
# where the packaged node exporter reads
__redis_backup_metrics: /var/lib/prometheus/node-exporter
# whose copies belong together: those of a deployment that is replicated or a cluster, else each instance's own
__redis_backup_is_shared: "{{ __redis_is_replicated or __redis_mode.has_slots }}"
__redis_backup_nodes: "{{ __redis_deployment.nodes if __redis_backup_is_shared else [__redis_me] }}"
__redis_backup_series: >-
  {{ redis_deployment if __redis_backup_is_shared or __redis_deployment.nodes | length == 1 else inventory_hostname }}
# The programs of a cluster ask all of its nodes whether slots are on their way; the password of their user is each machine's own, so
# that they have another one besides. It comes of that of the repository, so that another redis_password leaves the programs as they are.
__redis_backup_cluster_password: >-
  {{ ('cistern-backup ' ~ redis_deployment ~ ' ' ~ __redis_backup.password | default('')) | hash('sha256') }}
__redis_backup_cluster_rules: " +cluster|nodes +readonly #{{ __redis_backup_cluster_password | hash('sha256') }}"
__redis_backup_is_local: "{{ __redis_backup.repository is match('/') }}"

# an append-only file with times in it is copied, too: for a moment between two backups
__redis_backup_has_times: >-
  {{ __redis_is_backed_up and [__redis_settings['appendonly'] | default(false), __redis_settings['aof-timestamp-enabled'] | default(false)]
     | map('string') | map('lower') | reject('in', ['true', 'yes']) | list == [] }}
__redis_backup_aof:
  folder: "{{ redis_data_dir }}/{{ __redis_settings['appenddirname'] | default('appendonlydir', true) }}"
  file: "{{ __redis_settings['appendfilename'] | default('appendonly.aof', true) }}"

__redis_backup_job:
  host: "{{ inventory_hostname }}"
  deployment: "{{ redis_deployment }}"
  series: "{{ __redis_backup_series }}"
  addresses: "{{ redis_bind }}"
  port: "{{ __redis_own_port | int }}"
  user: cistern-backup
  nodes: "{{ __redis_backup_nodes }}"
  sentinels: "{{ __redis_mode.has_sentinels }}"
  slots: "{{ __redis_mode.has_slots }}"
  shown: "{{ __redis_backup.repository | default('') | cistern.core.redis_repository_shown }}"
  aof: "{{ __redis_backup_aof if __redis_backup_has_times else {} }}"
  keep: "{{ __redis_backup.keep }}"
  schedule: "{{ __redis_backup.schedule }}"
  verify: "{{ __redis_backup.verify }}"
  metrics: "{{ __redis_backup_metrics ~ '/' ~ __redis_backup_unit ~ '.prom' if __redis_backup_is_monitored else '' }}"

# -- files of an instance; each is absent where no backup is declared
__redis_backup_files:
  - template: etc/cistern/redis-backup.json.j2
    path: "{{ __redis_backup_conf }}.json"
    owner: root
    group: root
    mode: '0600'
    absent: "{{ not __redis_is_backed_up }}"
  - content: "{{ __redis_backup.password | default('') }}\n"
    path: "{{ __redis_backup_conf }}.password"
    secret: true
    owner: root
    group: root
    mode: '0600'
    absent: "{{ not __redis_is_backed_up }}"
  - content: >-
      {{ {'repository': __redis_backup.repository | default(''), 'environment': __redis_backup.environment,
          'known_hosts': __redis_backup.known_hosts}
         | combine({'cluster_password': __redis_backup_cluster_password} if __redis_mode.has_slots else {}) | to_json }}
    path: "{{ __redis_backup_conf }}.repository"
    secret: true
    owner: root
    group: root
    mode: '0600'
    absent: "{{ not __redis_is_backed_up }}"
  - content: "{{ __redis_backup.ssh_key | trim }}\n"
    path: "{{ __redis_backup_conf }}.ssh-key"
    secret: true
    owner: root
    group: root
    mode: '0600'
    absent: "{{ not __redis_is_backed_up or __redis_backup.ssh_key == '' }}"
  - template: etc/tmpfiles.d/cistern-redis-backup.conf.j2
    path: "/etc/tmpfiles.d/{{ __redis_backup_unit }}.conf"
    owner: root
    group: root
    mode: '0644'
    absent: "{{ not __redis_is_backed_up or not __redis_backup_is_local }}"
  - template: etc/systemd/system/cistern-redis-backup@.service.j2
    path: "/etc/systemd/system/{{ __redis_backup_unit }}@.service"
    owner: root
    group: root
    mode: '0644'
    absent: "{{ not __redis_is_backed_up }}"
  - template: etc/systemd/system/cistern-redis-backup-repository.service.j2
    path: "/etc/systemd/system/{{ __redis_backup_unit }}-repository.service"
    owner: root
    group: root
    mode: '0644'
    absent: "{{ not __redis_is_backed_up }}"
  - template: etc/systemd/system/cistern-redis-backup-clean.service.j2
    path: "/etc/systemd/system/{{ __redis_backup_unit }}-clean.service"
    owner: root
    group: root
    mode: '0644'
    absent: "{{ not __redis_is_backed_up }}"
  - template: etc/systemd/system/cistern-redis-backup@.timer.j2
    path: "/etc/systemd/system/{{ __redis_backup_unit }}@take.timer"
    # the shards of a cluster are copied at one time
    vars: {does: Take a backup, calendar: "{{ __redis_backup.schedule }}", spread: "{{ '0' if __redis_mode.has_slots else '60s' }}"}
    owner: root
    group: root
    mode: '0644'
    absent: "{{ not __redis_is_backed_up }}"
  - template: etc/systemd/system/cistern-redis-backup@.timer.j2
    path: "/etc/systemd/system/{{ __redis_backup_unit }}@verify.timer"
    vars: {does: Verify the newest backup, calendar: "{{ __redis_backup.verify }}"}
    owner: root
    group: root
    mode: '0644'
    absent: "{{ not __redis_is_backed_up or __redis_backup.verify == '' }}"
# nobody tells anything new any more
__redis_backup_left_files:
  - path: "{{ __redis_backup_metrics }}/{{ __redis_backup_unit }}.prom"
    owner: root
    group: root
    mode: '0644'
    absent: true
# what the instances of a machine share stays as long as one of them has it
__redis_backup_shared_files:
  - template: etc/sysusers.d/cistern-backup.conf.j2
    path: /etc/sysusers.d/cistern-backup.conf
    owner: root
    group: root
    mode: '0644'
__redis_backup_metrics_files:
  - template: etc/tmpfiles.d/cistern-report.conf.j2
    path: /etc/tmpfiles.d/cistern-report.conf
    owner: root
    group: root
    mode: '0644'
__redis_backup_package: "{{ '/usr/local/lib/cistern' | cistern.core.program_files('backup') }}"

# -- what the module systemd_units is told
__redis_backup_units_args:
  files: >-
    {{ __redis_backup_files
       + (__redis_backup_shared_files + __redis_backup_package if __redis_is_backed_up else [])
       + (__redis_backup_metrics_files if __redis_backup_is_monitored else __redis_backup_left_files) }}
  users: "{{ ['cistern-backup'] if __redis_is_backed_up else [] }}"
  # the first makes the repository; where it cannot, no timer runs
  units:
    - name: "{{ __redis_backup_unit }}-repository.service"
      files: ["{{ __redis_backup_conf }}.password", "{{ __redis_backup_conf }}.repository", "{{ __redis_backup_conf }}.ssh-key"]
      absent: "{{ not __redis_is_backed_up }}"
    - name: "{{ __redis_backup_unit }}@take.timer"
      files: ["/etc/systemd/system/{{ __redis_backup_unit }}@take.timer"]
      absent: "{{ not __redis_is_backed_up }}"
    - name: "{{ __redis_backup_unit }}@verify.timer"
      files: ["/etc/systemd/system/{{ __redis_backup_unit }}@verify.timer"]
      absent: "{{ not __redis_is_backed_up or __redis_backup.verify == '' }}"
  sweep: "{{ ['/usr/local/lib/cistern/backup/*.py', '/usr/local/lib/cistern/backup/redis/*.py'] if __redis_is_backed_up else [] }}"
  checks: "{{ __redis_backup_checks if __redis_is_backed_up else [] }}"
  packages: >-
    {{ (['restic', 'python3-redis'] + (['openssh-client'] if __redis_backup.repository is match('sftp:') else [])
        + (['acl'] if __redis_backup_is_monitored else []))
       if __redis_is_backed_up else [] }}
__redis_backup_checks:
  - command: [systemd-analyze, calendar, "{{ __redis_backup.schedule }}"]
    files: ["/etc/systemd/system/{{ __redis_backup_unit }}@take.timer"]
  - command: [systemd-analyze, calendar, "{{ __redis_backup.verify or 'weekly' }}"]
    files: ["/etc/systemd/system/{{ __redis_backup_unit }}@verify.timer"]

# a host that has no backup and had none is not asked
__redis_backup_is_needed: >-
  {{ __redis_is_backed_up or __redis_observed is not defined
     or __redis_observed.facts.programs | default([__redis_backup_unit ~ '@']) | select('search', __redis_backup_unit ~ '@')
     | list != [] }}

# -- one at once
__redis_backed_up_deployments: >-
  {{ groups.redis | default([]) | map('extract', hostvars) | selectattr('redis_backup', 'defined') | selectattr('redis_backup')
     | map(attribute='redis_deployment') | unique | list }}
__redis_backup_now_error: >-
  {{ '' if redis_backup_now | default('') in __redis_backed_up_deployments
     else '[BACKUP_NOT_CONFIGURED] No deployment has redis_backup; write it into its group_vars' if __redis_backed_up_deployments == []
     else '[BACKUP_TARGET_INVALID] redis_backup_now: ' ~ (redis_backup_now | default('', true) or 'it') ~ ' is no deployment with redis_backup; write '
          ~ __redis_backed_up_deployments | join(' or ') }}

# -- a restore
__redis_restore_is_requested: "{{ redis_restore_from | default('', true) != '' }}"
# A local directory holds only the backups that its own host took.
__redis_restore_is_per_member: >-
  {{ __redis_backup_is_local and __redis_is_replicated and __redis_backup_nodes | length > 1 and __redis_restore_source is none }}
__redis_restore_members: "{{ __redis_deployment.nodes | map(attribute='host') | select('in', ansible_play_hosts_all) | list }}"
# [host, its last result of redis_restore]
__redis_restore_results: >-
  {{ __redis_restore_members | zip(__redis_restore_members | map('extract', hostvars) | map(attribute='__redis_restored', default={})) | list }}
__redis_restore_deployment: >-
  {{ dict(__redis_deployment, me=__redis_me.endpoint) if __redis_backup_is_shared else __redis_restore_alone }}
# one by itself may listen on its own machine alone
__redis_restore_here: {host: "{{ inventory_hostname }}", address: "{{ redis_bind | first | regex_replace('^-', '') }}", port: "{{ __redis_own_port | int }}"}
__redis_restore_alone:
  name: "{{ redis_deployment }}"
  mode: "{{ redis_mode }}"
  me: "{{ __redis_restore_here.address }} {{ __redis_restore_here.port }}"
  initial: "{{ __redis_restore_here.address }} {{ __redis_restore_here.port }}"
  nodes: ["{{ __redis_restore_here }}"]
  sentinels: []
__redis_restore_chosen: >-
  {{ redis_restore_families | default('') | cistern.core.redis_restore_families(cache_families | default({})) }}
__redis_restore_from_host: >-
  {{ (groups.redis | map('extract', hostvars) | selectattr('redis_deployment', 'equalto', redis_restore_source | default(''))
      | map(attribute='inventory_hostname') | list + [inventory_hostname]) | first }}
__redis_restore_source: >-
  {{ redis_restore_backup | cistern.core.redis_restore_source
     if redis_restore_backup | default({}, true) != {}
     else none if redis_restore_source | default('', true) in ('', redis_deployment)
     else hostvars[__redis_restore_from_host].redis_backup | cistern.core.redis_restore_source }}
__redis_restore_errors: >-
  {{ __redis_restore_chosen.errors
     + ([] if redis_restore in __redis_backed_up_deployments
        else ['[BACKUP_NOT_CONFIGURED] redis_restore: ' ~ redis_restore ~ ' has no redis_backup, whose programs a restore needs'])
     + (['[VAR_MISSING] redis_restore_backup: has no ' ~ ['repository', 'password'] | difference(redis_restore_backup) | join(' and no ')]
        if redis_restore_backup | default({}, true) != {} and ['repository', 'password'] | difference(redis_restore_backup) != [] else [])
     + ([] if redis_restore_source | default('', true) in [''] + __redis_backed_up_deployments
        or redis_restore_backup | default({}, true) != {}
        else ['[RESTORE_SOURCE_INVALID] redis_restore_source: ' ~ redis_restore_source ~ ' is no deployment with redis_backup; write '
              ~ __redis_backed_up_deployments | join(' or ')]) }}

# why no host has restored anything: `why` is told by those that left it to another one
__redis_restore_nobody: >-
  {{ ('[RESTORE_NOT_PERFORMED] No host has restored the backup into ' ~ redis_restore ~ ': ' ~ ansible_play_hosts_all | map('extract', hostvars)
      | selectattr('__redis_restored.why', 'defined') | map(attribute='__redis_restored.why') | reject('search', 'RESTORE_ON_OTHER_HOST') | unique
      | join('; ') ~ '. Run this again then.')
     if __redis_mode.has_slots
     else '[RESTORE_NO_PRIMARY] No instance of ' ~ redis_restore ~ ' that answers is primary, so nothing was restored. Who is primary says '
          ~ 'playbooks/doctor.yml; run this again then.' }}

# -- a drill
__redis_drill_hosts: >-
  {{ groups.redis | map('extract', hostvars) | selectattr('redis_deployment', 'equalto', redis_drill | default(''))
     | map(attribute='inventory_hostname') | list }}
__redis_drill_error: >-
  {{ '[RESTORE_TARGET_INVALID] redis_drill: is missing or no deployment; write the one that is there for drills' if __redis_drill_hosts == []
     else '[RESTORE_TARGET_NOT_DISPOSABLE] redis_drill: ' ~ __redis_drill_hosts | difference(groups.redis_drill | default([])) | join(', ')
          ~ ' is not of the group redis_drill; what its instances have would be replaced'
     if __redis_drill_hosts | difference(groups.redis_drill | default([])) != []
     else '[RESTORE_SOURCE_INVALID] redis_drill_source: is missing or the same; write the deployment whose backup is tried'
     if redis_drill_source | default('') in ['', redis_drill] else '' }}
