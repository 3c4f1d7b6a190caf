---
# What is derived for warming: the families that a host fills by itself, and what an operator wants filled.

__cache_warm_data: "/var/lib/cistern/cache-warm-data/{{ __cache_name }}"
__cache_warm_own: "{{ __cache_families | cistern.core.cache_warmed(__cache_warm_data) | cistern.core.cache_by_itself }}"
# an operator fills the others of them
__cache_warm_from_files: "{{ __cache_families | cistern.core.cache_warmed | cistern.core.cache_warm_files }}"
__cache_warm_where: "{{ __cache_check.databases[inventory_hostname] | default({}) }}"
__cache_warm_database: >-
  {{ dict(__cache_warm_where | dict2items | rejectattr('key', 'equalto', 'sslrootcert') | items2dict,
          seconds=cache_warm_query_seconds | int)
     if __cache_families | cistern.core.cache_warmed | cistern.core.cache_warm_has_queries else {} }}
__cache_warm_has_ca: "{{ __cache_warm_database != {} and __cache_warm_where.sslrootcert != '' }}"
# with those that are trusted beside it while the nodes move from one to another
__cache_warm_ca: >-
  {{ lookup('ansible.builtin.file', __cache_warm_where.sslrootcert,
            errors='ignore' if __cache_ca_may_be_missing | default(ansible_check_mode) else 'strict') | default('', true) ~ __cache_newline
     ~ (__cache_warm_where.sslrootcert | dirname | cistern.core.trusted_authorities) if __cache_warm_has_ca else '' }}
# Ansible does not interpret backslash escapes inside an expression.
__cache_newline: "\n"
__cache_warm_job:
  name: "{{ __cache_name }}"
  deployment: "{{ redis_deployment | default('') }}"
  host: "{{ __cache_instance.addresses | first }}"
  port: "{{ __cache_instance.port }}"
  user: cistern-warm
  # from the command line they are text
  rate: "{{ cache_warm_rate | int }}"
  memory: "{{ cache_warm_memory | float }}"
  seconds: "{{ cache_warm_seconds | int }}"
  families: "{{ __cache_warm_own }}"
  database: "{{ dict(__cache_warm_database, ca=__cache_warm_has_ca) if __cache_warm_database else {} }}"

# -- files of an instance; each is absent where no family of its deployment is filled by the host itself
__cache_warm_conf: "/etc/cistern/cache-warm-{{ __cache_name }}"
__cache_warm_service: "/etc/systemd/system/cistern-cache-warm-{{ __cache_name }}@.service"
__cache_watch_unit: "cistern-cache-watch-{{ __cache_name }}.service"
__cache_watched: "{{ __cache_warm_own | cistern.core.cache_warm_watched }}"
__cache_warm_files:
  - template: etc/cistern/cache-warm.json.j2
    path: "{{ __cache_warm_conf }}.json"
    owner: root
    group: root
    mode: '0600'
    absent: "{{ __cache_warm_own == {} }}"
  - content: "{{ cache_warm_password }}\n"
    path: "{{ __cache_warm_conf }}.database-password"
    secret: true
    owner: root
    group: root
    mode: '0600'
    absent: "{{ __cache_warm_own == {} or not __cache_warm_database }}"
  - content: "{{ __cache_warm_ca if __cache_warm_own else '' }}"
    path: "{{ __cache_warm_conf }}.crt"
    owner: root
    group: root
    mode: '0644'
    absent: "{{ __cache_warm_own == {} or not __cache_warm_has_ca }}"
  - template: etc/systemd/system/cistern-cache-warm@.service.j2
    path: "{{ __cache_warm_service }}"
    owner: root
    group: root
    mode: '0644'
    absent: "{{ __cache_warm_own == {} }}"
  - template: etc/systemd/system/cistern-cache-watch.service.j2
    path: "/etc/systemd/system/{{ __cache_watch_unit }}"
    owner: root
    group: root
    mode: '0644'
    absent: "{{ not __cache_watched }}"
__cache_warm_timer:
  template: etc/systemd/system/cistern-cache-warm@.timer.j2
  path: "/etc/systemd/system/cistern-cache-warm-{{ __cache_name }}@FAMILY.timer"
  owner: root
  group: root
  mode: '0644'
__cache_warm_timers: "{{ __cache_warm_own | cistern.core.cache_warm_timers(__cache_warm_timer) }}"
# what the instances of a machine share stays as long as one of them has it
__cache_warm_shared_files:
  - template: etc/sysusers.d/cistern-warm.conf.j2
    path: /etc/sysusers.d/cistern-warm.conf
    owner: root
    group: root
    mode: '0644'
__cache_warm_units:
  - name: "{{ __cache_watch_unit }}"
    files: >-
      {{ [__cache_warm_conf ~ '.json', __cache_warm_conf ~ '.database-password', __cache_warm_conf ~ '.crt',
          '/etc/cistern/cistern-warm.password', '/etc/ssl/cistern-redis/' ~ (redis_deployment | default('')) ~ '/client.crt',
          '/etc/systemd/system/' ~ __cache_watch_unit] + __cache_package | map(attribute='path') | list }}
    absent: "{{ not __cache_watched }}"

# -- what an operator wants filled
__cache_request: >-
  {{ __cache_check.policies | cistern.core.cache_warm_request(cache_warm | default(''), cache_warm_families | default('')) }}
__cache_is_requested: "{{ redis_deployment | default('') == __cache_request.deployment }}"
# the slots of each instance; one that is primary and has failed has said why
__cache_warm_slots: >-
  {{ ansible_play_hosts_all | map('extract', hostvars) | selectattr('__cache_warmed', 'defined')
     | map(attribute='__cache_warmed') | rejectattr('skipped', 'defined') | map(attribute='slots', default=['0-16383']) | list }}
__cache_warm_without: "{{ __cache_warm_slots | cistern.core.cache_slots_without }}"
__cache_warm_left: >-
  [CACHE_NO_PRIMARY] No instance that answers is primary{{ ' of ' ~ __cache_warm_without if __cache_warm_slots | flatten else '' }}, so
  {{ 'no key of these' if __cache_warm_slots | flatten else 'nothing' }} was filled. Run this again when there is one.
