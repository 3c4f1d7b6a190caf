---
# The citus role validates and inspects the members, and includes this role only if one of them needs changes.

- name: Provision etcd
  any_errors_fatal: true
  vars: {ansible_pipelining: true}
  block:
    # A package applies presets only at its first installation, which leaves existing services alone.
    - name: Keep new packages from enabling their services
      cistern.core.managed_files:
        files:
          - path: /run/systemd/system-preset/00-cistern-etcd.preset
            owner: root
            group: root
            mode: "0644"
            content: |
              disable etcd.service
      changed_when: false
      when: __etcd_state.needs_package and not ansible_check_mode

    - name: Install etcd without starting the package's instance
      cistern.core.apt:
        name: [etcd-server, openssl, python3-cryptography]
        update_cache: true
      # In check mode, a new machine may have no package lists.
      when: (__etcd_state.needs_package or __etcd_state.needs_signature) and not ansible_check_mode

    - name: Remove the temporary systemd preset
      ansible.builtin.file:
        path: /run/systemd/system-preset/00-cistern-etcd.preset
        state: absent
      changed_when: false
      when: __etcd_state.needs_package and not ansible_check_mode

    - name: Disable the package's instance
      ansible.builtin.systemd_service:
        name: etcd.service
        enabled: false
      when: __etcd_state.needs_package and not ansible_check_mode

    - name: Create the CA
      ansible.builtin.include_role:
        name: certificates
        tasks_from: authority
        rolespec_validate: false
        apply:
          tags: [citus, citus_configure]
          become: false
          delegate_to: localhost
          run_once: true
      vars:
        certificates_authority: "{{ __etcd_certificate.authority }}"
      when: __etcd_state.needs_authority

    - name: Issue the member's certificate
      ansible.builtin.include_role:
        name: certificates
        tasks_from: certificate
        rolespec_validate: false
        apply:
          tags: [citus, citus_configure]
      vars:
        certificates_authority: "{{ __etcd_certificate.authority }}"
        certificates_server: "{{ __etcd_certificate.server }}"
      when: __etcd_state.needs_signature

    - name: Configure etcd and start stopped members
      cistern.core.etcd_member: {phase: prepare, member: "{{ __etcd_member }}"}
      when: __etcd_state.needs_preparation

    - name: Create the etcd cluster
      cistern.core.etcd_member: {phase: bootstrap, member: "{{ __etcd_member }}"}
      when: __etcd_state.needs_bootstrap

    - name: Restart one etcd member at a time
      cistern.core.etcd_member: {phase: restart, member: "{{ __etcd_member }}"}
      throttle: 1
      register: __etcd_restarted
      when: __etcd_state.may_restart

    - name: Install the certificate from the new CA
      cistern.core.etcd_member: {phase: certificate, member: "{{ __etcd_member }}"}
      when: __etcd_state.has_old_ca

    - name: Remove lost and replaced etcd members
      cistern.core.etcd_member: {phase: remove, member: "{{ __etcd_member }}"}
      when: __etcd_state.removes_members

    - name: Add one etcd member at a time
      cistern.core.etcd_member: {phase: join, member: "{{ __etcd_member }}"}
      throttle: 1
      when: __etcd_state.needs_join

    - name: Repeat a postponed restart now that the cluster is complete
      cistern.core.etcd_member: {phase: restart, member: "{{ __etcd_member }}"}
      throttle: 1
      when: __etcd_state.has_new_members and __etcd_restarted.pending | default([]) | length > 0

    - name: Wait until the etcd members are healthy
      cistern.core.etcd_member: {phase: verify, member: "{{ __etcd_member }}"}
      register: __etcd_verified
      when: not ansible_check_mode
