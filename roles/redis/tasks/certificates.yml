---
# Issues the certificates described by __redis_tls, for an instance or a Sentinel. The server's module installs its certificate.

- name: Create the CA of the deployment
  ansible.builtin.include_role:
    name: certificates
    tasks_from: authority
    rolespec_validate: false
    # The hosts of a deployment share the CA.
    apply: {become: false, delegate_to: localhost, throttle: 1}
  vars:
    certificates_authority: "{{ __redis_tls.authority }}"
  when: not __redis_tls.authority.certificate and not (__redis_tls.authority.dir ~ '/ca.crt') is file and not ansible_check_mode

# A new member needs these to query its peers before it starts.
- name: Install the trusted CAs
  cistern.core.managed_files:
    files: "{{ __redis_tls.trust_files }}"
  when: not ansible_check_mode

- name: Install the key of an externally issued certificate
  ansible.builtin.include_role: {name: certificates, tasks_from: issued, rolespec_validate: false}
  vars:
    certificates_authority: "{{ __redis_tls.authority }}"
    certificates_server: "{{ __redis_tls.server }}"
  when: __redis_tls.server is not none and __redis_tls.is_external and not ansible_check_mode

- name: Issue the client certificate for local services
  ansible.builtin.include_role: {name: certificates, tasks_from: client, rolespec_validate: false}
  vars:
    certificates_authority: "{{ __redis_tls.authority }}"
    certificates_server: "{{ __redis_tls.client }}"
  when: __redis_tls.client is not none and not ansible_check_mode

# This comes last, because the server's module reads the most recently signed certificate.
- name: Issue the server certificate
  ansible.builtin.include_role: {name: certificates, tasks_from: certificate, rolespec_validate: false}
  vars:
    certificates_authority: "{{ __redis_tls.authority }}"
    certificates_server: "{{ __redis_tls.server }}"
  when: __redis_tls.server is not none and not __redis_tls.is_external and not ansible_check_mode
