---
# As whom the application connects, and how its password changes. Which of its two roles is in use is seen by their passwords: what
# the coordinator says of them holds for all nodes; one that was replaced goes by the others.

__citus_application: >-
  {{ ([__citus_coordinator.host] + __citus_rotation_hosts) | map('extract', hostvars)
     | map(attribute='__citus_observed.node.database.role', default={}) | select | first | default({}) }}
__citus_role: "{{ __citus_application.name | default(citus_role) }}"

# why the password cannot change now; the programs of a cache have a role and a password of their own, which nobody changes with it
__citus_rotation_hosts: "{{ __citus_present | map(attribute='host') | list }}"
__citus_rotation_roles: >-
  {{ __citus_rotation_hosts | map('extract', hostvars) | map(attribute='__citus_observed.node.database.role') | select | list }}
__citus_rotation_warmed: >-
  {{ groups.redis | default([]) | map('extract', hostvars) | selectattr('cache_warm_database.user', 'defined')
     | selectattr('cache_warm_database.user', 'in', __citus_roles) | map(attribute='inventory_hostname') | list }}
__citus_rotation_error: >-
  {{ '[CITUS_ROTATION_LIMIT_PARTIAL] --limit: a password changes on all nodes; leave it out'
          if __citus_rotation_hosts | difference(ansible_play_hosts_all) != []
     else '[CITUS_ROLE_MISSING] citus_rotate: there is no role ' ~ citus_role ~ ' yet; run playbooks/citus.yml' if __citus_application == {}
     else '[CITUS_PASSWORD_UNCHANGED] citus_rotate: ' ~ citus_database
          ~ ' has this citus_password already, and no other one; write a new one into the vault of the'
          ~ ' inventory first' if __citus_rotation_roles | rejectattr('whole') | list == []
     else '[CITUS_ROTATION_IN_PROGRESS] citus_rotate: a change to another citus_password has begun and is not over;'
          ~ ' write that one into the vault again, and run once more'
          if __citus_application.next == ''
     else '[CITUS_ROTATION_ROLE_SHARED] cache_warm_database: is the role of the application,'
          ~ ' whose name changes with its password; write a role of its own, as'
          ~ ' docs/cache-warm.md has it [' ~ __citus_rotation_warmed | join(', ') ~ ']' if __citus_rotation_warmed != []
     else '' }}

# a time that is written is for everybody
__citus_rotation_seconds: "{{ citus_rotate_seconds | default(300) | int }}"
__citus_rotation_is_timed: "{{ citus_rotate_seconds | default('') | string != '' }}"
# whether each application was restarted after it got its .env, so that none has the old password
__citus_rotation_applications: "{{ groups.app | default([]) | cistern.core.app_env_given(hostvars) }}"
__citus_rotation_restarted: "{{ not __citus_rotation_is_timed and __citus_rotation_applications.restarted }}"
