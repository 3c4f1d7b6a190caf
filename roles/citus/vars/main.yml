---
# Each lookup returns a part of the model in plugins/plugin_utils/model/citus.py, and is evaluated at each use.

__citus_needs_run: "{{ lookup('cistern.core.spec', 'citus.needs_run') }}"
__citus_cluster_needs_run: "{{ lookup('cistern.core.spec', 'citus.cluster_needs_run') }}"
# Reading citus_password directly would repeat its lookup in each task.
__citus_password: "{{ lookup('cistern.core.spec', 'citus.password') }}"
__citus_node: "{{ lookup('cistern.core.spec', 'citus.node') }}"
__citus_locks: "{{ lookup('cistern.core.spec', 'citus.locks') }}"
__citus_topology: "{{ lookup('cistern.core.spec', 'citus.topology') }}"
__citus_apt_query: "{{ lookup('cistern.core.spec', 'citus.apt_query') }}"
__citus_packages: "{{ lookup('cistern.core.spec', 'citus.packages') }}"
__citus_observation: "{{ lookup('cistern.core.spec', 'citus.observation') }}"
__citus_changes: "{{ lookup('cistern.core.spec', 'citus.changes') }}"
__citus_catalog: "{{ lookup('cistern.core.spec', 'citus.catalog') }}"
__citus_password_hashes: "{{ lookup('cistern.core.spec', 'citus.password_hashes') }}"
__citus_certificates: "{{ lookup('cistern.core.spec', 'citus.certificates') }}"
__citus_server: "{{ lookup('cistern.core.spec', 'citus.server') }}"
__citus_patroni_error: "{{ lookup('cistern.core.spec', 'citus.patroni_error') }}"
__citus_pgbouncer: "{{ lookup('cistern.core.spec', 'citus.pgbouncer') }}"
__citus_backup_units: "{{ lookup('cistern.core.spec', 'citus.backup_units') }}"
__citus_backup_error: "{{ lookup('cistern.core.spec', 'citus.backup_error') }}"
__citus_restore_errors: "{{ lookup('cistern.core.spec', 'citus.restore_errors') }}"
__citus_restore: "{{ lookup('cistern.core.spec', 'citus.restore') }}"
__citus_restore_status: "{{ lookup('cistern.core.spec', 'citus.restore_status') }}"
__citus_rotation_error: "{{ lookup('cistern.core.spec', 'citus.rotation_error') }}"
__citus_rotation_plan: "{{ lookup('cistern.core.spec', 'citus.rotation') }}"
__citus_local_session: "{{ lookup('cistern.core.spec', 'citus.local_session') }}"
__citus_major_upgrade: "{{ lookup('cistern.core.spec', 'citus.major_upgrade') }}"
__citus_upgrade_problems: "{{ lookup('cistern.core.spec', 'citus.upgrade_problems') }}"

# The failures of a minor upgrade on all nodes so far.
__citus_failures: >-
  {{ ansible_play_hosts | map('extract', hostvars) | map(attribute='__citus_failure', default='') | select | list
  + (['A node is unreachable'] if __citus_node.has_failed_peer else []) }}
__citus_upgrades: "{{ not ansible_check_mode and not citus_upgrade_rehearse | default(false) | bool }}"
__citus_upgrade_incomplete: |-
  [CITUS_UPGRADE_INCOMPLETE] Correct the cause and repeat the command, which finishes the upgrade. See docs/citus/major-upgrade.md.
  {% for problem in __citus_upgrade_problems %}
  - {{ problem }}
  {% endfor %}
