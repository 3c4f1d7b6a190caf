---
# The tasks of cistern.core.citus_upgrade.

- name: Upgrade the cluster
  any_errors_fatal: true
  block:
    - name: Validate the inventory
      ansible.builtin.import_tasks: ../validate.yml
      vars: {__cistern_operation: citus_upgrade}
      tags: [always]

    - name: Inspect the nodes
      ansible.builtin.import_tasks: ../inspect.yml
      vars: {__cistern_operation: citus_upgrade}
      tags: [always]

    - name: Prevent concurrent Cistern runs
      ansible.builtin.import_tasks: ../lock.yml

    - name: Upgrade Citus and the minor version of PostgreSQL
      ansible.builtin.include_tasks: {file: upgrade_minor.yml, apply: {tags: [citus, citus_upgrade]}}
      when: __citus_validated.major_upgrade == '' and not citus_upgrade_rehearse | default(false) | bool
      tags: [citus, citus_upgrade]

    - name: Upgrade the major version of PostgreSQL
      ansible.builtin.include_tasks: {file: upgrade_major.yml, apply: {tags: [citus, citus_upgrade]}}
      when: __citus_validated.major_upgrade != ''
      tags: [citus, citus_upgrade]
