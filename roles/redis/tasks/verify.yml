---
- name: Check the health of the deployment
  ansible.builtin.import_tasks: availability.yml
  # redis_config has already checked a standalone instance.
  when: not __redis_configured.available | default(false)

- name: Report a failed upgrade
  ansible.builtin.include_tasks: {file: operations/upgrade_failed.yml, apply: {tags: [always]}}
  when:
    - inventory_hostname in __redis_plan.selected.active and __redis_plan.upgrades != {}
    - lookup('cistern.core.spec', 'redis.upgrade_failed')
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
  when:
    - not __cistern_updates_proxies | default(false)
    - __proxy_hosts != []
  run_once: true
  tags: [redis, redis_configure]
