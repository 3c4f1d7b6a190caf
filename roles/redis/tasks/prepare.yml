---
# The optional changes that precede the configuration. Most runs need none of them.

- name: Check the proxies that --limit excludes
  ansible.builtin.include_role:
    name: proxy
    tasks_from: guard
    rolespec_validate: false
    apply: {tags: [redis, redis_configure], any_errors_fatal: true}
  vars:
    __proxy_service: redis
    __proxy_hosts: "{{ lookup('cistern.core.spec', 'proxy.excluded_hosts') }}"
  when:
    - ansible_limit is defined
    - __proxy_hosts != []
  run_once: true
  tags: [redis, redis_configure]

- name: Record the rotation of the certificates, so that a later run can finish it
  ansible.builtin.include_role: {name: certificates, tasks_from: announce, rolespec_validate: false, apply: {tags: [redis, redis_configure]}}
  vars:
    __certificates_keys: "{{ __redis_preparation.rotated_keys }}"
  when: __redis_preparation.rotated_keys != []
  tags: [redis, redis_configure]

# The firewall must allow a new member before it connects to its peers.
- name: Apply the firewall rules
  ansible.builtin.include_role: {name: firewall, rolespec_validate: false, apply: {tags: [redis]}}
  when: __redis_preparation.applies_firewall
  tags: [redis, firewall]

- name: Prepare the instance
  when: inventory_hostname in __redis_plan.selected.instances
  vars: {__redis_apt: "{{ __redis_packages }}"}
  block:
    - name: Take a backup before an upgrade
      ansible.builtin.include_tasks: {file: operations/backup_now.yml, apply: {tags: [redis, redis_install]}}
      loop: "{{ __redis_plan.upgrades | dict2items | selectattr('value.needs_backup') | map(attribute='key') }}"
      loop_control:
        loop_var: __redis_backup_target
      tags: [redis, redis_install]

    - name: Configure the APT repository and the version pin
      ansible.builtin.include_tasks: {file: repository.yml, apply: {tags: [redis, redis_install]}}
      when: __redis_apt.is_needed and __redis_apt.changes_repository
      tags: [redis, redis_install]

    - name: Install or upgrade Redis
      ansible.builtin.include_tasks: {file: install.yml, apply: {tags: [redis, redis_install]}}
      when:
        - __redis_apt.is_needed
        - not __redis_preparation.can_install_first
      tags: [redis, redis_install]

    - name: Check and hold the installed packages
      ansible.builtin.include_tasks: {file: packages_after.yml, apply: {tags: [redis, redis_install]}}
      when: __redis_apt.is_needed and __redis_apt.needs_more_tasks
      tags: [redis, redis_install]

    - name: Inspect the certificate of an instance that has not left TLS yet
      ansible.builtin.include_tasks: {file: machine.yml, apply: {tags: [redis, redis_configure]}}
      when: __redis_preparation.inspects_certificate
      tags: [redis, redis_configure]

    - name: Issue the certificates of the instance
      ansible.builtin.include_tasks: {file: certificates.yml, apply: {tags: [redis, redis_configure]}}
      vars: {__redis_tls: "{{ __redis_certificates }}"}
      when: __redis_certificates.is_needed
      tags: [redis, redis_configure]

    - name: Start the primary, or apply its new address or port, before configuring its replicas
      cistern.core.redis_config:
        phase: change
        instance: "{{ __redis_instance }}"
      when:
        - inventory_hostname in __redis_plan.selected.moved_primaries.values() and not ansible_check_mode
        - __redis_rollout.configures
      tags: [redis, redis_configure]
