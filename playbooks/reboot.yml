---
# Reboots the Redis, Sentinel, Citus and etcd machines that need it, one at a time. Moves each machine's primaries away first, and
# waits for full redundancy afterwards. Stops at the first failure; a rerun continues.
#
#   ansible-playbook -i inventories/<environment> cistern.core.reboot
#   ... --check                prints the plan and changes nothing
#   ... --limit <host>         selects the machine of that host, with all of its servers
#   ... -e reboot_force=true   also reboots the machines that have no pending update
#
# Variables: docs/reference/reboot.md. Page: docs/infrastructure/reboot.md.
# Tags: reboot.

- name: Check the inventory groups
  ansible.builtin.import_playbook: plays/preflight.yml
  vars: {__cistern_groups: [redis, citus]}

- name: Reboot the machines
  hosts: ~^(redis|redis_sentinel|citus|citus_etcd)$
  become: true
  gather_facts: false
  tasks:
    - name: Apply the reboot role
      ansible.builtin.import_role:
        name: cistern.core.reboot
        rolespec_validate: false
      tags: [reboot]
