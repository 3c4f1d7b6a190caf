---
# Provisions a Citus cluster. Files are included only if the inspection finds something to change.

- name: Provision the Citus cluster
  # A node that fails or is unreachable stops all nodes.
  any_errors_fatal: true
  vars: {ansible_pipelining: true}
  block:
    - name: Validate the inventory
      ansible.builtin.import_tasks: validate.yml
      tags: [always]

    - name: Inspect the nodes
      ansible.builtin.import_tasks: inspect.yml
      tags: [always]

    - name: Check the prerequisites, apply the firewall rules and prevent concurrent runs
      ansible.builtin.include_tasks: prepare.yml
      when: __citus_cluster_needs_run or (not __cistern_in_site | default(false) and lookup('cistern.core.spec', 'firewall.is_enabled'))
      tags: [always]

    # Before etcd, which would need a restart if the packages upgraded its libraries.
    - name: Install PostgreSQL and Citus
      ansible.builtin.include_tasks: {file: install.yml, apply: {tags: [citus, citus_install]}}
      when: [__citus_needs_run, __citus_changes.needs_packages]
      tags: [citus, citus_install]

    - name: Provision etcd
      ansible.builtin.include_tasks: {file: etcd.yml, apply: {tags: [citus, citus_configure]}}
      when: __citus_validated.etcd.is_due
      tags: [citus, citus_configure]

    - name: Configure PostgreSQL
      ansible.builtin.include_tasks: {file: configure.yml, apply: {tags: [citus, citus_configure]}}
      when: __citus_needs_run
      # A node that starts here runs all remaining steps, even if a later inspection finds no drift.
      register: __citus_provisioning
      tags: [always]

    - name: Set up the database, the workers, the tables, Patroni and PgBouncer
      ansible.builtin.include_tasks: cluster.yml
      when: __citus_provisioning is not skipped
      tags: [always]

    - name: Set up the backups
      ansible.builtin.include_tasks: backups.yml
      when: __citus_provisioning is not skipped
      tags: [always]

    - name: Update the proxies
      ansible.builtin.import_tasks: proxies.yml

    - name: Verify the cluster
      ansible.builtin.import_tasks: verify.yml
      vars:
        __citus_verifies: "{{ __citus_provisioning is not skipped and inventory_hostname == lookup('cistern.core.spec', 'citus.verifier') }}"
