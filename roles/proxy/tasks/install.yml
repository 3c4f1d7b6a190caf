---
- name: Check that the ports are free, and create the proxy's user
  cistern.core.systemd_units:
    service: "{{ lookup('cistern.core.spec', 'proxy.prerequisites') }}"
    fail_if_refused: true
  register: __proxy_prepared

# A package applies presets only at its first installation, which leaves existing services alone.
- name: Keep new packages from enabling their services
  cistern.core.managed_files:
    files:
      - path: /run/systemd/system-preset/00-cistern-haproxy.preset
        owner: root
        group: root
        mode: "0644"
        content: |
          disable haproxy.service
  changed_when: false
  when: "'haproxy' in __proxy_prepared.missing and not ansible_check_mode"

- name: Install the packages without starting the package's HAProxy service
  cistern.core.apt:
    name: "{{ __proxy_prepared.missing }}"
    update_cache: true
  # In check mode, a new machine may have no package lists.
  when: __proxy_prepared.missing != [] and not ansible_check_mode

- name: Remove the temporary systemd preset
  ansible.builtin.file:
    path: /run/systemd/system-preset/00-cistern-haproxy.preset
    state: absent
  changed_when: false
  when: "'haproxy' in __proxy_prepared.missing and not ansible_check_mode"

- name: Disable the HAProxy service that this run has installed
  ansible.builtin.systemd_service:
    name: haproxy.service
    enabled: false
  when: "'haproxy' in __proxy_prepared.missing and not ansible_check_mode"

- name: Install the client certificates for deployments with mTLS
  ansible.builtin.include_tasks: certificate.yml
  loop: "{{ lookup('cistern.core.spec', 'proxy.certificates') }}"
  loop_control:
    loop_var: __proxy_deployment
  vars:
    __proxy_client: "{{ lookup('cistern.core.spec', 'proxy.certificate') }}"
