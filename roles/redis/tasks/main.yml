---
# Provisions a Redis instance with its Sentinel, backups and firewall rules, then checks the deployment's health.

# This comes first because its action loads the role's Python code before Ansible forks the workers of later tasks.
- name: Validate the variables
  ansible.builtin.import_tasks: validate.yml
  tags: [always]

- name: Validate the firewall variables
  ansible.builtin.include_role: {name: firewall, tasks_from: validate, rolespec_validate: false, apply: {tags: [always]}}
  when: not __cistern_in_site | default(false) and lookup('cistern.core.spec', 'firewall.is_enabled')
  run_once: true
  tags: [always]

- name: Inspect the hosts and compare them with the variables
  ansible.builtin.import_tasks: compare.yml
  tags: [always]

# A skipped task costs a process per host, and a meta task costs none. One host stays to report the result.
- name: Skip hosts that need no changes
  ansible.builtin.meta: end_role
  when: inventory_hostname not in __redis_plan.selected.active + __redis_plan.selected.reached[-1:]
  tags: [always]

# --list-tags does not read included files. On the include itself, --skip-tags with one of these would skip everything.
- name: Expose the tags of dynamically included tasks to --list-tags
  ansible.builtin.meta: noop
  tags: [redis, redis_install, redis_configure, redis_sentinel, redis_backup]

- name: Check the proxies that --limit excludes
  ansible.builtin.include_role:
    name: proxy
    tasks_from: guard
    rolespec_validate: false
    apply: {tags: [redis, redis_configure], any_errors_fatal: true}
  vars:
    __proxy_service: redis
    __proxy_hosts: "{{ lookup('cistern.core.spec', 'proxy.excluded_hosts') }}"
  when: __redis_plan.selected.active != [] and ansible_limit is defined and __proxy_hosts != []
  run_once: true
  tags: [redis, redis_configure]

- name: Install and configure Redis on hosts that need changes
  ansible.builtin.include_tasks: apply.yml
  when: inventory_hostname in __redis_plan.selected.active
  tags: [always]

- name: Update the proxies of the application hosts
  ansible.builtin.include_role:
    name: proxy
    tasks_from: follow
    rolespec_validate: false
    apply: {tags: [redis, redis_configure], any_errors_fatal: true}
  vars:
    __proxy_service: redis
    __proxy_hosts: "{{ lookup('cistern.core.spec', 'proxy.included_hosts') }}"
  when: not __cistern_updates_proxies | default(false) and __proxy_hosts != []
  run_once: true
  tags: [redis, redis_configure]

- name: Report health problems and the run summary
  cistern.core.health:
    strict: "{{ health_strict | default(false) }}"
  when: not __cistern_in_site | default(false)
  run_once: true
  check_mode: false
  tags: [always, health]
