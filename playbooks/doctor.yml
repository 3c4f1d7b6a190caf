---
# Looks at every host of Redis, Sentinel, Citus and the application, and tells what is wrong, with evidence and the command
# that mends it. Changes nothing on any host, with or without --check.
#
#   ansible-playbook -i inventories/<environment> playbooks/doctor.yml
#   ... -e doctor_json=<path>    writes the findings on the controller, as one JSON document
#   ... -e doctor_strict=true    a warning is enough to fail
#
# Exit code: 0 where no finding is critical, 2 where one is. Variables: docs/reference/doctor.md. Page: docs/doctor.md.
# Tags: doctor.

- name: Check the inventory groups
  ansible.builtin.import_playbook: preflight.yml
  vars: {__cistern_groups: [redis, citus]}

- name: Doctor
  hosts: ~^(redis|redis_sentinel|citus|app)$
  become: true
  gather_facts: false
  tasks:
    - name: Look at every host, and judge
      ansible.builtin.import_role:
        name: cistern.core.doctor
      tags: [doctor]
