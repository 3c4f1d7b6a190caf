---
# A package applies presets only at its first installation, which leaves existing services alone.
- name: Keep new packages from enabling their services
  cistern.core.managed_files:
    files:
      - path: /run/systemd/system-preset/00-cistern-monitoring.preset
        owner: root
        group: root
        mode: "0644"
        content: |
          disable prometheus.service
          disable prometheus-alertmanager.service
          disable prometheus-node-exporter.service
          disable prometheus-postgres-exporter.service
          disable prometheus-redis-exporter.service
  changed_when: false
  when: not ansible_check_mode

- name: Install the packages without starting their services
  cistern.core.apt:
    name: "{{ __monitoring_packages }}"
    update_cache: true
    # Reuse recent package lists if they contain the packages.
    cache_valid_time: "{{ 3600 if __monitoring_configured.versions_unknown_reason == '' else 0 }}"
  when: not ansible_check_mode or __monitoring_configured.versions_unknown_reason == ''

- name: Remove the temporary systemd preset
  ansible.builtin.file:
    path: /run/systemd/system-preset/00-cistern-monitoring.preset
    state: absent
  changed_when: false
  when: not ansible_check_mode

- name: Warn that package versions are unknown in check mode
  ansible.builtin.debug:
    msg: >-
      [APT_VERSIONS_UNKNOWN] {{ inventory_hostname }}: the versions of
      {{ __monitoring_packages | join(', ') }} are not known yet: {{ __monitoring_configured.versions_unknown_reason }}
  when: ansible_check_mode and __monitoring_configured.versions_unknown_reason != ''

- name: Configure the services after installing the packages
  cistern.core.systemd_units:
    service: "{{ lookup('cistern.core.spec', 'monitoring.units') }}"
  register: __monitoring_configured
