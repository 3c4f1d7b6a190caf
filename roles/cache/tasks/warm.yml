---
# Runs on all instances at once. Only primaries are warmed; in Redis Cluster, each with the keys of its slots.

- name: Warm the cache
  vars: {ansible_pipelining: true}
  block:
    - name: Validate the inventory
      ansible.builtin.import_tasks: validate.yml
      vars: {__cistern_operation: cache_warm}
      tags: [always]

    - name: Validate the deployment and key families selected for warming
      ansible.builtin.assert:
        that: __cache_warm_request.errors == []
        fail_msg: "{{ __cache_warm_request.errors | join('\n') }}. No host was touched."
        quiet: true
      run_once: true
      tags: [always]

    - name: Prevent concurrent Cistern runs
      ansible.builtin.import_tasks: lock.yml
      vars:
        __cache_locks: "{{ __cache_warm_request.locks }}"
      when: not cache_warm_stop | default(false) | bool

    - name: Copy the data files for cache warming
      ansible.builtin.include_tasks:
        file: data_files.yml
        apply:
          ignore_unreachable: true
          tags: [cache, cache_warm]
      when: __cache_warm_request.applies and __cache_warm_request.has_files
      tags: [cache, cache_warm]

    - name: Warm the cache on the primaries
      cistern.core.cache_warm:
        request: "{{ lookup('cistern.core.spec', 'cache.warm_options') }}"
      register: __cache_warmed
      # The next task fails if a primary is missing.
      ignore_unreachable: true
      when: __cache_warm_request.applies
      tags: [cache, cache_warm]

    - name: Fail if a primary did not respond
      ansible.builtin.assert:
        that: __cache_warm_problem == ''
        fail_msg: "{{ __cache_warm_problem }}"
        quiet: true
      run_once: true
      tags: [cache, cache_warm]
