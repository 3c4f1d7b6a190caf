---
# Reports the ACL users of each Redis instance, their activity, denied requests, and the commands that applications would lose
# with the cache permissions. Changes no host.
#
#   ansible-playbook -i inventories/<environment> playbooks/redis_audit.yml
#   ... -e cistern_target=<deployment>   audits one deployment instead of all
#   ... -e redis_audit_json=<path>       writes the report to a JSON file on the controller
#
# Page: docs/redis-audit.md.
# Tags: redis, redis_audit. Validation runs with every tag.

- name: Check the inventory groups
  ansible.builtin.import_playbook: preflight.yml
  vars: {__cistern_groups: [redis]}

- name: Audit Redis
  hosts: redis
  become: true
  gather_facts: false
  tasks:
    - name: Audit the users of every instance
      ansible.builtin.import_role:
        name: cistern.core.redis
        tasks_from: audit
        rolespec_validate: false
