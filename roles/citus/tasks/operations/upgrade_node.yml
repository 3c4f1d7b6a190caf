---
# The old server keeps running until the new binaries and libraries have been tested.

- name: Upgrade one node
  when:
    - inventory_hostname == __citus_batch
    - not __citus_node.has_failed_peer
  block:
    - name: Add the repositories and their keys
      cistern.core.managed_files:
        files: "{{ __citus_packages.files }}"

    - name: Install the packages without a restart
      ansible.builtin.apt:
        name: "{{ __citus_offered.install }}"
        state: present
        update_cache: true
        install_recommends: false
        allow_change_held_packages: true
      # The package would otherwise restart the server before it is tested.
      environment: {SYSTEMD_OFFLINE: "1"}
      when: __citus_packages.upgrades != {} and not ansible_check_mode

    - name: Load the upgraded unit files
      ansible.builtin.systemd_service:
        daemon_reload: true
      when: __citus_packages.upgrades != {} and not ansible_check_mode

    - name: Check that the upgraded libraries load, then restart PostgreSQL
      cistern.core.citus_server:
        phase: restart
        node: "{{ __citus_server }}"
        upgrades: "{{ __citus_packages.upgrades }}"

    # A skipped import would overwrite the other nodes' observations.
    - name: Inspect the node after the upgrade
      ansible.builtin.include_tasks:
        file: ../inspect_node.yml
        apply:
          tags: [citus, citus_upgrade]

    - name: Set or remove the apt hold on the packages
      ansible.builtin.dpkg_selections:
        name: "{{ __citus_held }}"
        selection: "{{ __citus_packages.selection }}"
      loop: "{{ __citus_packages.wrongly_held }}"
      loop_control:
        loop_var: __citus_held
