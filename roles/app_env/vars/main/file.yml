---
# What the role derives from its variables. Tasks read these names and decide nothing themselves.

# -- what the checks found, of what the inventory has
__app_env_deployments: "{{ __redis_check.deployments | default({}) }}"
# of two roles the one that is in use, once that is known
__app_env_cluster: >-
  {{ dict(__citus_check, role=__app_env_login.role | default('') or __citus_check.roles[__app_env_present.rc | default(1) == 0])
     if __citus_check.nodes is defined else {} }}
__app_env_policies: "{{ __cache_check.policies | default({}) }}"
__app_env_errors: >-
  {{ groups.app
     | cistern.core.app_env_errors(hostvars, __app_env_deployments, __app_env_baseline, __app_env_cluster,
                                   __app_env_policies) }}

# -- files
__app_env_file: >-
  {{ inventory_hostname
     | cistern.core.app_env_file(hostvars, __app_env_deployments, __app_env_baseline, __app_env_cluster,
                                 __app_env_policies) }}
__app_env_entry:
  template: app.env.j2
  path: "{{ __app_env_file.path }}"
  owner: "{{ __app_env_file.owner }}"
  group: "{{ __app_env_file.group }}"
  mode: '0600'
  secret: true
# what is cached, for how long, and what drops it; others need not know the names of keys
__app_env_policy:
  content: "{{ __app_env_file.policy.content }}"
  path: "{{ __app_env_file.policy.path }}"
  owner: "{{ __app_env_file.owner }}"
  group: "{{ __app_env_file.group }}"
  mode: '0640'
# the CAs of the database's nodes, where the application verifies them
__app_env_citus_ca_dir: >-
  {{ hostvars[__app_env_cluster.coordinator.host].citus_ca_dir
     | default(hostvars[__app_env_cluster.coordinator.host].inventory_dir | cistern.core.default_ca_dir('citus')) }}
__app_env_ca:
  content: "{{ (__app_env_citus_ca_dir ~ '/ca.crt') | cistern.core.text_of ~ (__app_env_citus_ca_dir | cistern.core.trusted_authorities) }}"
  path: "{{ __app_env_file.ca }}"
  owner: "{{ __app_env_file.owner }}"
  group: "{{ __app_env_file.group }}"
  mode: '0644'
# whom it trusts to be its Redis, where it speaks TLS with it: as each machine of that deployment has it
__app_env_trust: "{{ __app_env_file['values'].REDIS_TLS_CA | default('') }}"
__app_env_redis: "{{ __app_env_deployments[__app_env_trust | dirname | basename] }}"
__app_env_redis_ca_dir: >-
  {{ hostvars[__app_env_redis.nodes[0].host].redis_ca_dir
     | default(hostvars[__app_env_redis.nodes[0].host].inventory_dir | cistern.core.default_ca_dir('redis', __app_env_redis.name)) }}
# CAs that are not on the controller
__app_env_lacks: >-
  {{ (([__app_env_redis_ca_dir ~ '/ca.crt'] if __app_env_trust else []) + ([__app_env_citus_ca_dir ~ '/ca.crt'] if __app_env_file.ca else []))
     | reject('file') | list }}
# what it shows to servers that ask for a certificate, which may know it by the name of its user there
__app_env_key: "{{ __app_env_file['values'].REDIS_TLS_KEY | default('') }}"
__app_env_shown: >-
  {{ {'key': __app_env_key, 'certificate': __app_env_file['values'].REDIS_TLS_CERT, 'owner': __app_env_file.owner, 'names': [],
      'common_name': (app_env_redis_user or 'application of ' ~ inventory_hostname)[:64], 'days': 397} if __app_env_key else {} }}
__app_env_redis_authority:
  dir: "{{ __app_env_redis_ca_dir }}"
  passphrase: "{{ hostvars[__app_env_redis.nodes[0].host].redis_ca_passphrase | default('') }}"
__app_env_files: >-
  {{ [__app_env_entry] + ([__app_env_ca] if __app_env_file.ca else []) + ([__app_env_policy] if __app_env_file.policy else [])
     + (__app_env_redis | cistern.core.redis_tls_files({'dir': __app_env_redis_ca_dir}) if __app_env_trust else []) }}
