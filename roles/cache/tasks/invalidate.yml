---
# The verb of playbooks/cache_invalidate.yml. Each instance is asked at once; the primary among them drops the keys, in a cluster
# each primary those of its slots.

- name: Validate the inventory
  ansible.builtin.import_tasks: validate.yml
  tags: [always]

- name: Invalidate | Lock the deployment
  ansible.builtin.import_tasks: lock.yml
  vars:
    __cache_lock_target: "{{ flush | default('') }}"

- name: Invalidate | Drop the keys at the primary
  cistern.core.cache_invalidate:
    policies: "{{ __cache_check.policies }}"
    instances: "{{ __cache_check.instances }}"
    password: "{{ redis_password }}"
  register: __cache_invalidated
  tags: [cache, cache_invalidate]

- name: Invalidate | Fail where keys may have stayed
  ansible.builtin.assert:
    that: __cache_invalidate_left == ''
    fail_msg: "{{ __cache_invalidate_left }}"
    quiet: true
  run_once: true
  tags: [cache, cache_invalidate]
