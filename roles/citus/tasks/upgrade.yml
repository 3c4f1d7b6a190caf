---
# The verb of playbooks/citus_upgrade.yml. What fails leaves the node that it is about with its old server running, and the
# next run goes on from there.

- name: Upgrade | Require the database, which confirms what is upgraded
  ansible.builtin.assert:
    that: citus_upgrade | default('') == citus_database
    fail_msg: >-
      [CITUS_TARGET_REQUIRED]
      citus_upgrade: write the database of the cluster that is to be upgraded, {{ citus_database }}. No host was touched.
    quiet: true
  run_once: true
  tags: [always]

- name: Check the inventory, then the machines
  ansible.builtin.import_tasks: observe.yml
  vars:
    __citus_upgrading: true
  tags: [always]

- name: Upgrade | Lock the cluster
  ansible.builtin.import_tasks: lock.yml

- name: Upgrade | Check that the repositories have what is wanted
  cistern.core.apt_candidates:
    sources: "{{ __citus_sources | map('cistern.core.citus_with_key') }}"
    packages: "{{ __citus_wanted_of_apt }}"
  register: __citus_offered
  check_mode: false
  tags: [citus, citus_upgrade]

- name: Upgrade | Refuse a version that is older than what a node has
  ansible.builtin.assert:
    that: __citus_downgrades == []
    fail_msg: >-
      [CITUS_DOWNGRADE_REFUSED]
      {{ inventory_hostname }} has {{ __citus_downgrades | join(', ') }}, which is newer than what the repositories offer: a
      server may not read what a newer one wrote. Nothing was changed.
    quiet: true
  tags: [citus, citus_upgrade]

- name: Upgrade | Bring one node after the other to the new version, the coordinator last
  ansible.builtin.include_tasks:
    file: upgrade_node.yml
    apply:
      tags: [citus, citus_upgrade]
  loop: "{{ __citus_batches }}"
  loop_control:
    loop_var: __citus_batch
  tags: [citus, citus_upgrade]

- name: Upgrade | Bring the extensions of every node to the new version
  community.postgresql.postgresql_ext:
    name: "{{ __citus_extension }}"
    version: latest
    login_db: "{{ citus_database }}"
    login_unix_socket: "{{ __citus_login.login_unix_socket }}"
    login_port: "{{ __citus_login.login_port }}"
  become: true
  become_user: postgres
  environment:
    # the module asks for functions without their schema, and the application can put others into its database
    PGOPTIONS: -c citus.enable_ddl_propagation=off -c search_path=pg_catalog
  # citus_columnar has a version of its own, and stays behind where nobody thinks of it
  loop: "{{ __citus_old_extensions }}"
  loop_control:
    loop_var: __citus_extension
  when: not ansible_check_mode
  tags: [citus, citus_upgrade]

- name: Upgrade | Compare the nodes
  ansible.builtin.import_tasks: versions.yml
  when: not ansible_check_mode
  tags: [citus, citus_upgrade]

- name: Check the health of the cluster
  ansible.builtin.import_tasks: health.yml
  vars:
    __citus_verifies: "{{ __citus_observes_cluster }}"
