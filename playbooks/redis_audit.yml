---
# Who may do what on each Redis: users and whether they are used, what was refused, which commands applications send, and those that they
# would lose with the rights of the cache. Changes nothing.
#
#   ansible-playbook -i inventories/<environment> playbooks/redis_audit.yml
#   ... -e redis_audit_json=<path>    writes all of it on the controller, as one JSON document
#
# Page: docs/redis-audit.md. Tags: redis, redis_audit. The check runs with every tag.

- name: Check the inventory groups
  ansible.builtin.import_playbook: preflight.yml
  vars: {__cistern_groups: [redis]}

- name: Redis, an audit
  hosts: redis
  become: true
  gather_facts: false
  tasks:
    - name: Look at the users of every instance
      ansible.builtin.import_role:
        name: cistern.core.redis
        tasks_from: audit
        rolespec_validate: false
