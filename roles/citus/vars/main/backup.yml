---
# Backups of a node: the archive of its WAL, which its server feeds, and the programs that take and verify them, as units of
# systemd. What they do is in plugins/module_utils/backup/.

__citus_is_backed_up: "{{ citus_backup | default({}, true) != {} and __citus_state == 'present' }}"
__citus_backup: >-
  {{ {'full': 'weekly', 'differential': 'daily', 'restore_point': 'hourly', 'verify': 'weekly', 'keep': {'full': 4}, 'ssh_key': '',
      'known_hosts': '', 'pause_workers': false, 'options': {}} | combine(citus_backup | default({}, true)) }}
__citus_backup_unit: "cistern-citus-backup-{{ citus_cluster }}"
__citus_backup_state: "/var/lib/cistern/citus-backup/{{ citus_cluster }}"
__citus_backup_job_path: "/etc/cistern/citus-backup-{{ citus_cluster }}.json"
# a restore lies beside the data
__citus_backup_beside: "{{ citus_data_dir | regex_replace('/+$', '') | dirname }}"
__citus_backup_conf: "/etc/pgbackrest/cistern-{{ citus_cluster }}"
__citus_backup_is_monitored: "{{ __citus_is_backed_up and groups.monitoring | default([]) != [] }}"
# where the packaged node exporter reads
__citus_backup_metrics: /var/lib/prometheus/node-exporter
__citus_backup_outline: "{{ citus_backup | default({}, true) | cistern.core.citus_backup_outline }}"
__citus_backup_folder: "{{ __citus_backup_outline.folder }}"

# -- a node is known to the repository by its name in the inventory
__citus_backup_nodes: "{{ __citus_present | map('cistern.core.citus_backup_node') | list }}"
__citus_backup_me: "{{ __citus_backup_nodes | selectattr('host', 'equalto', inventory_hostname) | first }}"
__citus_backup_paths:
  stanza: "{{ __citus_backup_me.stanza }}"
  data_dir: "{{ citus_data_dir }}"
  port: "{{ citus_port }}"
  socket_dir: "{{ __citus_login.login_unix_socket }}"
  lock_dir: "{{ __citus_backup_state }}/pgbackrest"
  ssh_key: "{{ __citus_backup_conf }}.ssh-key"
  known_hosts: "{{ __citus_backup_conf }}.known-hosts"
__citus_archive_command: >-
  {{ 'pgbackrest --config=' ~ __citus_backup_conf ~ '.conf --stanza=' ~ __citus_backup_me.stanza ~ ' archive-push %p'
     if __citus_is_backed_up else '' }}

# what its programs are told
__citus_backup_job:
  host: "{{ inventory_hostname }}"
  deployment: "{{ citus_database }}"
  stanza: "{{ __citus_backup_me.stanza }}"
  config: "{{ __citus_backup_conf }}.conf"
  data_dir: "{{ citus_data_dir }}"
  binaries: "/usr/lib/postgresql/{{ postgresql_version }}/bin"
  port: "{{ citus_port | int }}"
  coordinates: "{{ __citus_is_coordinator }}"
  coordinator: {address: "{{ __citus_coordinator.address }}", port: "{{ __citus_coordinator.port | int }}"}
  nodes: "{{ __citus_backup_nodes }}"
  shown: "{{ __citus_backup_outline.shown }}"
  full: "{{ __citus_backup.full }}"
  differential: "{{ __citus_backup.differential }}"
  restore_point: "{{ __citus_backup.restore_point }}"
  verify: "{{ __citus_backup.verify }}"
  keep: "{{ __citus_backup.keep }}"
  pause_workers: "{{ __citus_backup.pause_workers | bool }}"
  metrics: "{{ __citus_backup_metrics ~ '/' ~ __citus_backup_unit ~ '.prom' if __citus_backup_is_monitored else '' }}"

# -- what the server itself needs, which is there before it archives
__citus_backup_server_files:
  - content: "{{ __citus_backup_header ~ (__citus_backup | cistern.core.citus_backup_settings(__citus_backup_paths)) if __citus_is_backed_up else '' }}"
    path: "{{ __citus_backup_conf }}.conf"
    secret: true
    owner: root
    group: postgres
    mode: '0640'
    absent: "{{ not __citus_is_backed_up }}"
  - content: "{{ __citus_backup.ssh_key | trim }}\n"
    path: "{{ __citus_backup_conf }}.ssh-key"
    secret: true
    owner: postgres
    group: postgres
    mode: '0600'
    absent: "{{ not __citus_is_backed_up or __citus_backup.ssh_key == '' }}"
  - content: "{{ __citus_backup.known_hosts | trim }}\n"
    path: "{{ __citus_backup_conf }}.known-hosts"
    owner: root
    group: root
    mode: '0644'
    absent: "{{ not __citus_is_backed_up or __citus_backup.known_hosts == '' }}"
__citus_backup_header: "# Written by Cistern from citus_backup; then playbooks/citus.yml.\n"
__citus_backup_packages: >-
  {{ (['pgbackrest'] + (['acl'] if __citus_backup_is_monitored else [])) if __citus_is_backed_up else [] }}

# -- programs and their units; each is absent where no backup is declared
__citus_backup_timers:
  - {verb: full, does: Take a full backup, calendar: "{{ __citus_backup.full }}", runs: true}
  - {verb: differential, does: Take a differential backup, calendar: "{{ __citus_backup.differential }}", runs: true}
  - {verb: check, does: See whether WAL arrives in the repository, calendar: hourly, runs: true}
  - {verb: point, does: Make a restore point, calendar: "{{ __citus_backup.restore_point }}", runs: "{{ __citus_is_coordinator }}"}
  - {verb: verify, does: Restore and count the newest backup, calendar: "{{ __citus_backup.verify }}", runs: "{{ __citus_backup.verify != '' }}"}
__citus_backup_unit_files: >-
  {{ __citus_backup_timers | cistern.core.citus_backup_timers(__citus_backup_timer, __citus_backup_unit, __citus_is_backed_up) }}
__citus_backup_timer:
  template: etc/systemd/system/cistern-citus-backup@.timer.j2
  owner: root
  group: root
  mode: '0644'
__citus_backup_files:
  - template: etc/cistern/citus-backup.json.j2
    path: "{{ __citus_backup_job_path }}"
    owner: root
    group: root
    mode: '0644'
    absent: "{{ not __citus_is_backed_up }}"
  - template: etc/systemd/system/cistern-citus-backup@.service.j2
    path: "/etc/systemd/system/{{ __citus_backup_unit }}@.service"
    owner: root
    group: root
    mode: '0644'
    absent: "{{ not __citus_is_backed_up }}"
  - template: etc/systemd/system/cistern-citus-backup-stanza.service.j2
    path: "/etc/systemd/system/{{ __citus_backup_unit }}-stanza.service"
    owner: root
    group: root
    mode: '0644'
    absent: "{{ not __citus_is_backed_up }}"
__citus_backup_own_folder:
  - {path: "{{ __citus_backup_folder }}", owner: postgres, group: postgres, mode: '0750'}
# nobody tells anything new any more
__citus_backup_left_files:
  - path: "{{ __citus_backup_metrics }}/{{ __citus_backup_unit }}.prom"
    owner: root
    group: root
    mode: '0644'
    absent: true
__citus_backup_metrics_files:
  - template: etc/sysusers.d/cistern-citus-backup.conf.j2
    path: /etc/sysusers.d/cistern-citus-backup.conf
    owner: root
    group: root
    mode: '0644'
  - template: etc/tmpfiles.d/cistern-report.conf.j2
    path: /etc/tmpfiles.d/cistern-report.conf
    owner: root
    group: root
    mode: '0644'
__citus_backup_units_args:
  files: >-
    {{ __citus_backup_files + __citus_backup_unit_files.files
       + ('/usr/local/lib/cistern' | cistern.core.program_files('backup') if __citus_is_backed_up else [])
       + (__citus_backup_own_folder if __citus_is_backed_up and __citus_backup_folder else [])
       + (__citus_backup_metrics_files if __citus_backup_is_monitored else __citus_backup_left_files) }}
  # the first makes the stanza; where it cannot, no timer runs
  units: >-
    {{ [{'name': __citus_backup_unit ~ '-stanza.service', 'files': [__citus_backup_conf ~ '.conf'], 'absent': not __citus_is_backed_up}]
       + __citus_backup_unit_files.units }}
  sweep: >-
    {{ ['/usr/local/lib/cistern/backup/*.py', '/usr/local/lib/cistern/backup/*/*.py'] if __citus_is_backed_up else [] }}
  checks: "{{ __citus_backup_unit_files.checks if __citus_is_backed_up else [] }}"

# a node that has no backup and had none is not asked
__citus_backup_is_needed: >-
  {{ __citus_is_backed_up or __citus_reported.facts.programs | default([]) | select('search', __citus_backup_unit ~ '@') | list != [] }}

# -- one at once
__citus_backup_now_error: >-
  {{ '[BACKUP_NOT_CONFIGURED] citus_backup: no backup is declared; write it into group_vars/citus' if citus_backup | default({}, true) == {}
     else '[BACKUP_POINT_NAME_INVALID] citus_backup_point: write up to 63 letters, digits, dots, hyphens and underscores'
     if citus_backup_point | default('', true) is not match('[A-Za-z0-9._-]{0,63}$')
     else '' if citus_backup_now | default('') == citus_database
     else '[BACKUP_TARGET_INVALID] citus_backup_now: write the database of the cluster, ' ~ citus_database }}
