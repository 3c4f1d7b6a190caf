---
# Inspects the existing servers and Sentinels of one Redis deployment, and writes a new inventory that describes them. Changes no host.
# The given inventory needs only the hosts and their connection variables.
#
#   ansible-playbook -i inventories/<environment> cistern.core.redis_adopt --ask-vault-pass -e cistern_target=<name> -e redis_adopt_dir=<path>
#   ... --limit <hosts>     selects the hosts of the deployment
#   ... --check --diff      prints the inventory instead of writing it
#
# Page: docs/integration/adopt.md.
# Tags: redis, redis_adopt. Validation runs with every tag.

- name: Check that the inventory has hosts
  ansible.builtin.import_playbook: plays/preflight.yml
  vars: {__cistern_groups: [all]}

- name: Adopt existing Redis servers
  hosts: all
  become: true
  gather_facts: false
  tasks:
    - name: Describe the servers in a new inventory
      ansible.builtin.import_role:
        name: cistern.core.redis
        tasks_from: adopt
        rolespec_validate: false
