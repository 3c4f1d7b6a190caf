---
# One node of a Citus cluster: checked, installed, configured, joined to the others. What a name means is in vars/main/.

- name: Validate the inventory, and observe the machines
  ansible.builtin.import_tasks: observe.yml
  tags: [always]

# it costs no worker, where each task that is skipped costs one a host
- name: Leave where nothing of the cluster differs
  ansible.builtin.meta: end_role
  when: not __citus_goes_on and __citus_validated.lost == []
  tags: [always]

- name: Lock the cluster
  ansible.builtin.import_tasks: lock.yml

- name: Install the packages
  ansible.builtin.import_tasks: install.yml
  tags: [citus, citus_install]

- name: Give the nodes certificates of their CA
  ansible.builtin.import_tasks: certificates.yml
  tags: [citus, citus_configure]

- name: Configure the server and prove that it runs so
  ansible.builtin.import_tasks: configure.yml
  tags: [citus, citus_configure]

- name: Make the database, its role and its extension
  ansible.builtin.import_tasks: database.yml
  tags: [citus, citus_configure]

- name: Prepare lost nodes for a restore
  ansible.builtin.include_tasks:
    file: await_restore.yml
    apply:
      tags: [always]
  when: __citus_validated.lost != []
  tags: [always]

- name: Bring the nodes together
  ansible.builtin.import_tasks: topology.yml
  tags: [citus, citus_topology]

- name: Distribute the tables
  ansible.builtin.import_tasks: tables.yml
  tags: [citus, citus_tables]

- name: Back the node up
  ansible.builtin.import_tasks: backup.yml
  tags: [citus, citus_backup]

- name: Check the health of the cluster
  ansible.builtin.import_tasks: health.yml
