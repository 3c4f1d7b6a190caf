---
# A restore: what the module citus_restore is told in each phase, and what came of it on all nodes.

__citus_restore_errors: >-
  {{ ([] if citus_restore | default('') == citus_database else ['[RESTORE_TARGET_INVALID] citus_restore: write the database of the cluster, ' ~ citus_database])
     + ([] if citus_backup | default({}, true) != {} else ['[BACKUP_NOT_CONFIGURED] citus_backup: is not declared, and a restore needs its programs'])
     + (['[RESTORE_LIMIT_NOT_ALLOWED] --limit: a cluster is restored as a whole; leave it out']
        if __citus_present | map(attribute='host') | difference(ansible_play_hosts_all) != [] else [])
     + (['[VAR_MISSING] citus_restore_backup: has no ' ~ __citus_restore_lacks | join(' and no ')] if __citus_restore_lacks != [] else []) }}
__citus_restore_lacks: >-
  {{ ['repository', 'password'] | difference(citus_restore_backup) if citus_restore_backup | default({}, true) != {} else [] }}
__citus_restore_args:
  node:
    version: "{{ postgresql_version }}"
    cluster: "{{ citus_cluster }}"
    data_dir: "{{ citus_data_dir }}"
    port: "{{ citus_port | int }}"
    database: "{{ citus_database }}"
    roles: "{{ __citus_roles }}"
  password: "{{ citus_password }}"
  unit: "{{ __citus_backup_unit }}"
  state: "{{ __citus_backup_state }}"
  source: "{{ __citus_restore_source }}"
  plan: >-
    {{ __citus_restore_plan.nodes[inventory_hostname] | default({}) | combine({'role': __citus_restore_role})
       if __citus_restore_observed is defined else {} }}
  hba:
    open: "{{ __citus_hba_file }}"
    closed: "{{ dict(__citus_hba_file, vars={'__citus_keeps_clients_out': true}) }}"

# as whom the application logs in: the servers tell it as long as they have the data of before, and then what a killed run has noted
__citus_restore_role: >-
  {{ (([__citus_coordinator.host] + __citus_restore_hosts) | map('extract', hostvars) | map(attribute='__citus_role_before.role', default='') | list
      + __citus_restore_journals.values() | map(attribute='role', default='') | list) | select | first | default('') }}

# the repository of another environment, as files of a folder that its programs alone see; what is not declared is empty,
# not a line break: the module hides each of these values, and would hide every line break of its answers
__citus_restore_paths: >-
  {{ dict(__citus_backup_paths, lock_dir='/tmp/source/lock', ssh_key='/tmp/source/ssh-key', known_hosts='/tmp/source/known-hosts') }}
__citus_restore_source: >-
  {{ {'conf': dict(citus_restore_backup, keep={}) | cistern.core.citus_backup_settings(__citus_restore_paths),
      'ssh-key': citus_restore_backup.ssh_key ~ __citus_newline if citus_restore_backup.ssh_key | default('') else '',
      'known-hosts': citus_restore_backup.known_hosts ~ __citus_newline if citus_restore_backup.known_hosts | default('') else ''}
     if citus_restore_backup | default({}, true) != {} else {} }}

# what the nodes have found, and what follows for each; a repository may be a folder of each machine by itself
__citus_restore_hosts: "{{ __citus_present | map(attribute='host') | list }}"
__citus_restore_answers: "{{ __citus_restore_hosts | map('extract', hostvars) | map(attribute='__citus_restore_observed') | list }}"
__citus_restore_found:
  points: "{{ hostvars[__citus_coordinator.host].__citus_restore_observed.points }}"
  away: "{{ __citus_restore_answers | map(attribute='away') | select | unique | join('; ') }}"
  disks: "{{ dict(__citus_restore_hosts | zip(__citus_restore_answers | map(attribute='disk'))) }}"
  backups: "{{ __citus_restore_answers | map(attribute='backups') | list | combine }}"
__citus_restore_journals: "{{ dict(__citus_restore_hosts | zip(__citus_restore_answers | map(attribute='journal'))) }}"
# whether the data is still that of before
__citus_restore_serves: "{{ __citus_restore_journals[inventory_hostname].state | default('') not in ['closed', 'replaced'] }}"
__citus_restore_plan: >-
  {{ citus_restore_to | cistern.core.citus_restore_plan(__citus_restore_found, __citus_restore_nodes, __citus_restore_journals,
                                                        citus_restore_source | default(''), citus_database, cistern_confirm | default([])) }}
__citus_restore_nodes: >-
  {{ __citus_backup_nodes | map('combine', {'coordinates': false}) | rejectattr('host', 'equalto', __citus_coordinator.host) | list
     + (__citus_backup_nodes | selectattr('host', 'equalto', __citus_coordinator.host) | map('combine', {'coordinates': true}) | list) }}
__citus_restore_problems: >-
  {{ ['fetched', 'closed', 'replaced', 'proven'] | map('regex_replace', '^', '__citus_restore_')
     | cistern.core.citus_restore_problems(ansible_play_hosts_all, hostvars) }}
# Ansible does not interpret backslash escapes inside an expression.
__citus_newline: "\n"
