---
# A rolling upgrade. After a failure, the nodes return to the old packages. After an interruption, a rerun resumes.

- name: Check that the repositories provide the requested versions
  cistern.core.apt_candidates:
    sources: "{{ __citus_apt_query.sources }}"
    path: "{{ __citus_apt_query.path }}"
    packages: "{{ __citus_apt_query.packages }}"
  register: __citus_offered
  check_mode: false
  tags: [citus, citus_upgrade]

- name: Refuse a downgrade
  ansible.builtin.assert:
    that: __citus_packages.downgrades == []
    fail_msg: >-
      [CITUS_DOWNGRADE_REFUSED]
      {{ inventory_hostname }} has {{ __citus_packages.downgrades | join(', ') }}, which is newer than the version in the repositories.
      An older server may be unable to read its data. Nothing was changed.
      Check that citus_version and the package repositories provide the installed versions or later ones.
    quiet: true
  tags: [citus, citus_upgrade]

# A stopped standby has the same extensions as its primary.
- name: Check that the new packages can update the extensions
  cistern.core.citus_update_paths:
    connection: "{{ {'database': citus_database, 'port': citus_port | int} }}"
    major: "{{ postgresql_version | string }}"
    query: "{{ lookup('cistern.core.spec', 'citus.replacement_query') }}"
  when:
    - __citus_node.is_present
    - __citus_packages.upgrades != {}
    - "[__citus_node.is_primary, __citus_packages.extensions] is any"
  tags: [citus, citus_upgrade]

- name: Keep the plan, which later inspections would change
  ansible.builtin.set_fact:
    __citus_copies: "{{ __citus_packages.copies }}"
    __citus_has_copies: "{{ __citus_packages.upgrades != {} or __citus_packages.is_extension_outdated }}"
    __citus_failure: ""
    __citus_may_have_updated: false
  tags: [citus, citus_upgrade]

- name: Upgrade one node at a time, the coordinator last
  ansible.builtin.include_tasks:
    file: upgrade_node.yml
    apply:
      tags: [citus, citus_upgrade]
  loop: "{{ __citus_node.rolling_order }}"
  loop_control:
    loop_var: __citus_batch
  tags: [citus, citus_upgrade]

- name: Find the primaries after the switchovers
  ansible.builtin.include_tasks:
    file: ../inspect_node.yml
    apply:
      tags: [citus, citus_upgrade]
  when: __citus_check.ha and __citus_failures == []
  tags: [citus, citus_upgrade]

# A failure on one primary must be known before another one commits.
- name: Try the update of the extensions
  ansible.builtin.include_tasks: {file: upgrade_extensions.yml, apply: {tags: [citus, citus_upgrade]}}
  vars: {__citus_ending: ROLLBACK}
  when: not ansible_check_mode
  tags: [citus, citus_upgrade]

- name: Record whether the trial has succeeded
  ansible.builtin.set_fact:
    __citus_may_have_updated: "{{ __citus_failures == [] and not ansible_check_mode }}"
  tags: [citus, citus_upgrade]

- name: Update the extensions
  ansible.builtin.include_tasks: {file: upgrade_extensions.yml, apply: {tags: [citus, citus_upgrade]}}
  vars: {__citus_ending: COMMIT}
  when: __citus_may_have_updated | bool
  tags: [citus, citus_upgrade]

- name: Return to the old packages after a failure
  ansible.builtin.include_tasks: {file: upgrade_return.yml, apply: {tags: [citus, citus_upgrade]}}
  when: __citus_failures != []
  tags: [citus, citus_upgrade]

- name: Delete the copies of the old packages
  ansible.builtin.file: {path: "{{ __citus_copies | dirname }}", state: absent}
  when: __citus_has_copies | bool and not ansible_check_mode
  tags: [citus, citus_upgrade]

- name: Compare the versions of the nodes
  when: __citus_node.is_coordinator and not ansible_check_mode
  tags: [citus, citus_upgrade]
  block:
    # Every name is schema-qualified, because the application could define overloads that would run as the superuser.
    - name: Query the version of every node
      community.postgresql.postgresql_query:
        query: >-
          SELECT nodename, success, result FROM pg_catalog.run_command_on_all_nodes($$
            SELECT pg_catalog.json_build_object('server', pg_catalog.current_setting('server_version'),
              'library', pg_catalog.split_part(pg_catalog.citus_version(), ' on ', 1),
              'extensions', (SELECT pg_catalog.json_object_agg(extname, extversion ORDER BY extname) FROM pg_catalog.pg_extension
                WHERE pg_catalog.starts_with(extname::pg_catalog.text, 'citus')))
          $$) JOIN pg_catalog.pg_dist_node USING (nodeid)
        login_db: "{{ citus_database }}"
        login_unix_socket: "{{ __citus_node.socket_dir }}"
        login_port: "{{ citus_port }}"
      become: true
      become_user: postgres
      # Without pipelining, becoming an unprivileged user requires the acl package.
      vars: {ansible_pipelining: true}
      environment: "{{ __citus_local_session }}"
      register: __citus_versions
      changed_when: false

    - name: Require the same version on all nodes
      ansible.builtin.assert:
        that: __citus_versions.query_result | map(attribute='result') | unique | length == 1
        fail_msg: >-
          [CITUS_NODE_VERSION_MISMATCH] The nodes have different versions: {{ __citus_versions.query_result | map(attribute='nodename')
          | zip(__citus_versions.query_result | map(attribute='result')) | map('join', ' ') | join('; ') }}. Run the upgrade again.
        success_msg: "All nodes have {{ __citus_versions.query_result[0].result }}"

    # Some series change the metadata of existing tables, which requires the new version on all nodes.
    - name: Finish the upgrade of the Citus metadata
      community.postgresql.postgresql_query:
        query: CALL pg_catalog.citus_finish_citus_upgrade()
        login_db: "{{ citus_database }}"
        login_unix_socket: "{{ __citus_node.socket_dir }}"
        login_port: "{{ citus_port }}"
        autocommit: true
      become: true
      become_user: postgres
      # Without pipelining, becoming an unprivileged user requires the acl package.
      vars: {ansible_pipelining: true}
      environment: "{{ __citus_local_session }}"
      changed_when: false

- name: Check the health of the cluster
  ansible.builtin.import_tasks: ../verify.yml
  vars:
    __citus_verifies: "{{ __citus_node.is_coordinator and __citus_node.is_present and not ansible_check_mode }}"
