---
- name: Validate the inventory
  ansible.builtin.import_tasks: validate.yml
  tags: [always]
  vars: {ansible_pipelining: true}

- name: Install the cache services
  tags: [cache, cache_install]
  vars: {ansible_pipelining: true}
  block:
    - name: Install the cache warming and metrics jobs
      cistern.core.systemd_units:
        service: "{{ lookup('cistern.core.spec', 'cache.units') }}"
        requires_packages: true
        fail_if_refused: true
      register: __cache_installed
      when: lookup('cistern.core.spec', 'cache.is_needed')

    - name: Install the missing packages and the data files
      ansible.builtin.include_tasks: install.yml
      when:
        - __cache_installed is not skipped
        - __cache_data_files.files != {} or __cache_installed.missing != []
