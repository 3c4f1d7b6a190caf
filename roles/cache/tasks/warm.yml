---
# The verb of playbooks/cache_warm.yml. Every instance of the deployment is asked at once; the primary among them is filled,
# in a cluster each primary with the keys of its slots.

- name: Validate the inventory
  ansible.builtin.import_tasks: validate.yml
  tags: [always]

- name: Warm | Validate the request
  ansible.builtin.assert:
    that: __cache_request.errors == []
    fail_msg: "{{ __cache_request.errors | join('\n') }}. No host was touched."
    quiet: true
  run_once: true
  tags: [always]

- name: Warm | Lock the deployment
  ansible.builtin.import_tasks: lock.yml
  vars:
    __cache_lock_target: "{{ __cache_request.deployment }}"
  when: not cache_warm_stop | default(false) | bool

- name: Warm | Copy the files that families are filled from
  cistern.core.cache_warm_files:
    folder: "{{ __cache_warm_data }}"
    files: "{{ __cache_warm_from_files }}"
  when: __cache_is_requested and __cache_request.families | cistern.core.cache_warm_files != []
  tags: [cache, cache_warm]

- name: Warm | Fill the families at the primary
  cistern.core.cache_warm:
    deployment: "{{ __cache_request.deployment }}"
    name: "{{ __cache_name }}"
    host: "{{ __cache_instance.addresses | first }}"
    port: "{{ __cache_instance.port }}"
    password: "{{ redis_password }}"
    families: "{{ __cache_request.families }}"
    files: "{{ __cache_request.families | cistern.core.cache_warm_files | items2dict('family', 'file') }}"
    database: >-
      {{ dict(__cache_warm_database, password=cache_warm_password, ca=__cache_warm_ca) if __cache_warm_database else {} }}
    data_dir: "{{ __cache_warm_data }}"
    rate: "{{ cache_warm_rate }}"
    memory: "{{ cache_warm_memory }}"
    seconds: "{{ cache_warm_seconds }}"
    stop: "{{ cache_warm_stop | default(false) }}"
  register: __cache_warmed
  when: __cache_is_requested
  tags: [cache, cache_warm]

- name: Warm | Fail where there was no primary
  ansible.builtin.assert:
    that: __cache_warm_without == ''
    fail_msg: "{{ __cache_warm_left }}"
    quiet: true
  run_once: true
  tags: [cache, cache_warm]
