---
# Updates the extensions on all primaries, in a transaction that ends with __citus_ending.

- name: Update the extensions unless a node has failed
  when:
    - __citus_failures == []
    - __citus_node.is_primary
    - __citus_packages.is_extension_outdated or __citus_ending == 'COMMIT'
  become: true
  become_user: postgres
  # Without pipelining, becoming an unprivileged user requires the acl package.
  vars: {ansible_pipelining: true}
  environment: "{{ __citus_local_session }}"
  any_errors_fatal: false
  block:
    # The restarts can leave prepared transactions. Citus resolves none while its extension is outdated, and their locks would block the update.
    - name: Resolve the prepared transactions
      community.postgresql.postgresql_query:
        query:
          - SET citus.enable_version_checks = off
          - >-
            SELECT pg_catalog.recover_prepared_transactions() FROM pg_catalog.pg_available_extensions
            WHERE name = 'citus' AND installed_version <> default_version
        login_db: "{{ citus_database }}"
        login_unix_socket: "{{ __citus_node.socket_dir }}"
        login_port: "{{ citus_port }}"
        autocommit: true
      changed_when: false
      when: __citus_ending == 'ROLLBACK'

    # In one transaction, so that no client can call a new function before its privileges are corrected.
    - name: Update the extensions and correct the privileges, then {{ __citus_ending }}
      community.postgresql.postgresql_query:
        query:
          - SELECT count(*) FROM pg_catalog.pg_available_extensions WHERE name IN ('citus', 'citus_columnar') AND installed_version <> default_version
          - ALTER EXTENSION {{ __citus_packages.extensions | sort | join(' UPDATE; ALTER EXTENSION ') }} UPDATE
          - "{{ lookup('cistern.core.spec', 'citus.access_repair') }}"
          - "{{ __citus_ending }}"
        login_db: "{{ citus_database }}"
        login_unix_socket: "{{ __citus_node.socket_dir }}"
        login_port: "{{ citus_port }}"
      register: __citus_updated
      changed_when: __citus_ending == 'COMMIT' and __citus_updated is not failed and __citus_updated.query_all_results[0][0]['count'] > 0
      when: __citus_packages.extensions != []
  rescue:
    - name: Record the failure
      ansible.builtin.set_fact:
        __citus_failure: "{{ inventory_hostname }}: {{ ansible_failed_result.msg | default(ansible_failed_task.name) | split(', query list:') | first | trim }}"
