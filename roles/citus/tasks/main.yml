---
- name: Configure the Citus cluster
  # A node that fails or is unreachable stops all nodes.
  any_errors_fatal: true
  block:
    - name: Validate the inventory and inspect the nodes
      ansible.builtin.import_tasks: observe.yml
      tags: [always]

    - name: Check the Patroni version
      ansible.builtin.include_tasks:
        file: patroni_version.yml
        apply:
          tags: [always]
      when: inventory_hostname in __citus_validated.without_patroni
      tags: [always]

    - name: Check the proxies that --limit excludes
      ansible.builtin.include_role:
        name: proxy
        tasks_from: guard
        rolespec_validate: false
        apply: {tags: [citus, citus_configure], any_errors_fatal: true}
      vars:
        __proxy_service: citus
        __proxy_hosts: "{{ lookup('cistern.core.spec', 'proxy.excluded_hosts') }}"
      when: __citus_cluster_needs_run and ansible_limit is defined and __proxy_hosts != []
      run_once: true
      tags: [citus, citus_configure]

    # The firewall must admit a new node before it connects to its peers.
    - name: Apply the firewall rules
      ansible.builtin.include_role: {name: firewall, rolespec_validate: false, apply: {tags: [citus]}}
      when: not __cistern_in_site | default(false) and lookup('cistern.core.spec', 'firewall.is_enabled')
      tags: [citus, firewall]

    - name: Prevent concurrent Cistern runs
      ansible.builtin.import_tasks: lock.yml
      when: __citus_cluster_needs_run

    # The packages can upgrade libraries, after which a running etcd would need a restart.
    - name: Install and hold the packages
      ansible.builtin.include_tasks:
        file: packages.yml
        apply:
          tags: [citus, citus_install]
      when: __citus_needs_run and __citus_changes.needs_packages
      tags: [citus, citus_install]

    - name: Provision etcd
      ansible.builtin.include_tasks:
        file: etcd.yml
        apply:
          tags: [citus, citus_configure]
      when: __citus_validated.etcd.is_due
      tags: [citus, citus_configure]

    - name: Update the proxies of a cluster that needs no changes
      ansible.builtin.import_tasks: proxies.yml
      when: not __citus_cluster_needs_run

    - name: Report the health of a cluster that needs no changes
      cistern.core.health:
        strict: "{{ health_strict | default(false) }}"
      when: not __citus_cluster_needs_run and not __cistern_in_site | default(false)
      run_once: true
      check_mode: false
      tags: [always, health]

    # Unlike a skipped task, a meta task does not fork a worker for each host.
    - name: End the role if the cluster needs no changes
      ansible.builtin.meta: end_role
      when: not __citus_needs_run
      tags: [always]

    - name: Issue the node certificates
      ansible.builtin.import_tasks: certificates.yml
      tags: [citus, citus_configure]

    - name: Configure the PostgreSQL server
      ansible.builtin.import_tasks: configure.yml
      tags: [citus, citus_configure]

    - name: Create the database, its roles and the Citus extension
      ansible.builtin.import_tasks: database.yml
      tags: [citus, citus_configure]

    - name: Prepare for a restore if a node has lost its data
      ansible.builtin.include_tasks:
        file: await_restore.yml
        apply:
          tags: [always]
      when: __citus_validated.lost != []
      tags: [always]

    - name: Add and remove nodes
      ansible.builtin.import_tasks: topology.yml
      tags: [citus, citus_topology]

    - name: Distribute the tables
      cistern.core.citus_table:
        database: "{{ citus_database }}"
        port: "{{ citus_port }}"
        tables: "{{ citus_tables }}"
      when: citus_tables | length > 0 and __citus_node.is_coordinator
      tags: [citus, citus_tables]

    # After the topology and the tables, because Citus does not copy the privileges of all objects to a worker.
    - name: Grant the users access to the application's tables
      community.postgresql.postgresql_query:
        query: "{{ __citus_catalog.grant_statements }}"
        login_db: "{{ citus_database }}"
        login_unix_socket: "{{ __citus_node.socket_dir }}"
        login_port: "{{ citus_port }}"
      become_user: postgres  # noqa: partial-become[task] - the play sets become
      vars: {ansible_pipelining: true}
      environment: "{{ __citus_local_session }}"
      register: __citus_granted
      changed_when: __citus_granted is not failed and __citus_granted.query_all_results[-2][0].missing > 0
      when: not ansible_check_mode and __citus_catalog.needs_grants
      tags: [citus, citus_configure]

    - name: Start Patroni
      ansible.builtin.include_tasks:
        file: patroni.yml
        apply:
          tags: [citus, citus_configure]
      when: __citus_node.is_present and __citus_check.ha
      tags: [citus, citus_configure]

    - name: Install the backup services and timers
      cistern.core.systemd_units:
        service: "{{ __citus_backup_units }}"
      when: __citus_changes.needs_backup_units
      tags: [citus, citus_backup]

    - name: Rebalance the shards after the standbys have started
      cistern.core.citus_node:
        cluster: "{{ lookup('cistern.core.spec', 'citus.final_topology') }}"
      when: __citus_check.ha and citus_auto_rebalance | bool and not ansible_check_mode and __citus_node.is_coordinator and __citus_node.is_present
      tags: [citus, citus_topology]

    - name: Configure PgBouncer
      ansible.builtin.include_tasks:
        file: pgbouncer.yml
        apply:
          tags: [citus, citus_configure]
      when: __citus_changes.needs_pgbouncer
      tags: [citus, citus_configure]

    - name: Update the proxies
      ansible.builtin.import_tasks: proxies.yml

    - name: Check the health of the cluster
      ansible.builtin.import_tasks: health.yml
