---
- name: Move the proxies to PostgreSQL before PgBouncer stops
  ansible.builtin.include_tasks: proxies.yml
  vars: {__citus_moves_proxies: true}
  when: not citus_pgbouncer | bool and not ansible_check_mode

- name: Configure or remove PgBouncer
  cistern.core.systemd_units:
    service: "{{ __citus_pgbouncer }}"
    requires_packages: true
  register: __citus_pgbouncer_configured

# A package applies presets only at its first installation, which leaves existing services alone.
- name: Keep new packages from enabling their services
  cistern.core.managed_files:
    files:
      - path: /run/systemd/system-preset/00-cistern-pgbouncer.preset
        owner: root
        group: root
        mode: "0644"
        content: |
          disable pgbouncer.service
  changed_when: false
  when: __citus_pgbouncer_configured.missing != [] and not ansible_check_mode

- name: Install PgBouncer without starting the package's default instance
  cistern.core.apt:
    name: "{{ __citus_pgbouncer_configured.missing }}"
    update_cache: true
  when: __citus_pgbouncer_configured.missing != [] and (not ansible_check_mode or __citus_pgbouncer_configured.versions_unknown_reason == '')

- name: Remove the temporary systemd preset
  ansible.builtin.file:
    path: /run/systemd/system-preset/00-cistern-pgbouncer.preset
    state: absent
  changed_when: false
  when: __citus_pgbouncer_configured.missing != [] and not ansible_check_mode

- name: Configure PgBouncer after installing the package
  cistern.core.systemd_units:
    service: "{{ __citus_pgbouncer }}"
  when: __citus_pgbouncer_configured.missing != []

- name: Wait for PgBouncer on the primary
  ansible.builtin.wait_for:
    host: "{{ citus_address }}"
    port: "{{ citus_pgbouncer_port }}"
    timeout: 30
    msg: "[CITUS_PGBOUNCER_NOT_LISTENING] PgBouncer is not listening. Run journalctl -u cistern-pgbouncer-{{ citus_instance }} on {{ inventory_hostname }}."
  when:
    - citus_pgbouncer | bool
    - __citus_node.is_present and __citus_node.is_coordinator and not ansible_check_mode

- name: Move the proxies to PgBouncer's port without delay
  ansible.builtin.include_tasks: proxies.yml
  vars: {__citus_moves_proxies: true}
  when: citus_pgbouncer | bool and __citus_pgbouncer_configured is changed and not ansible_check_mode
