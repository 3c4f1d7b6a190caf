---
# What becomes of an instance that differs, or of whose deployment another does. It goes by what tasks/observe.yml found.

- name: Install the packages
  ansible.builtin.import_tasks: install.yml
  tags: [redis, redis_install]

- name: Validate the package that came
  ansible.builtin.include_tasks:
    file: packages_judged.yml
    apply:
      tags: [redis, redis_install]
  when: inventory_hostname in __redis_due.unjudged and not ansible_check_mode
  tags: [redis, redis_install]

- name: Give the instance a certificate
  ansible.builtin.include_tasks:
    file: certificates.yml
    apply:
      tags: [redis, redis_configure]
  vars:
    __redis_issued:
      why: "{{ __redis_certificate_why }}"
      client: "{{ __redis_client_why }}"
      of: ["{{ __redis_deployment }}"]
      authority: "{{ __redis_authority }}"
      server: "{{ __redis_certificate }}"
  when: (__redis_certificate_why ~ __redis_client_why != '' or not __redis_trusts) and not __redis_is_halted
  tags: [redis, redis_configure]

- name: Configure the instance
  ansible.builtin.import_tasks: configure.yml
  tags: [redis, redis_configure]

- name: Restart where a change needs it, and prove the deployment
  ansible.builtin.include_tasks:
    file: settle.yml
    apply:
      tags: [redis, redis_configure]
  when: (__redis_is_linked or __redis_configured.pending | default([]) != []) and __redis_settles
  tags: [redis, redis_configure]
