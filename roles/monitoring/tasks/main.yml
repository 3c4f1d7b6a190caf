---
- name: Validate the inventory
  ansible.builtin.import_tasks: validate.yml
  tags: [always]
  vars: {ansible_pipelining: true}

# site.yml has already applied the firewall.
- name: Protect the exporters' ports
  when: not __cistern_in_site | default(false)
  tags: [monitoring, firewall]
  vars: {ansible_pipelining: true}
  block:
    - name: Determine whether Cistern manages the firewall
      ansible.builtin.set_fact:
        __monitoring_has_firewall: "{{ lookup('cistern.core.spec', 'firewall.is_enabled') }}"
      run_once: true

    - name: Check for conflicts with existing services before filtering the exporters' ports
      cistern.core.systemd_units:
        service: "{{ lookup('cistern.core.spec', 'monitoring.takeovers') }}"
        fail_if_refused: true
      when:
        - __monitoring_has_firewall
        - lookup('cistern.core.spec', 'monitoring.is_owner')

    - name: Apply the firewall role
      ansible.builtin.include_role:
        name: firewall
        rolespec_validate: false
        apply:
          tags: [monitoring]
      when: __monitoring_has_firewall

- name: Install and configure monitoring
  tags: [monitoring]
  vars: {ansible_pipelining: true}
  block:
    - name: Configure the monitoring services
      cistern.core.systemd_units:
        service: "{{ lookup('cistern.core.spec', 'monitoring.guarded_units') }}"
      register: __monitoring_configured
      # One inventory host per machine.
      when: lookup('cistern.core.spec', 'monitoring.is_owner')

    - name: Report conflicts with services that Cistern does not manage
      ansible.builtin.fail:
        msg: "{{ __monitoring_conflicts }}"
      when: __monitoring_conflicts != ''
      run_once: true

    - name: Install the missing packages
      ansible.builtin.include_tasks: install.yml
      when: __monitoring_configured is not skipped and __monitoring_configured.missing != []

    - name: Write the files for the existing Prometheus and Grafana
      cistern.core.monitoring_files:
      when: __monitoring_check.has_outdated_files
      run_once: true
