---
# All nodes trust the CA before any node presents a certificate from it. A private key is created on its node and never leaves it,
# unless it was issued externally. configure.yml installs the key and the certificate together.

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
    certificates_authority: "{{ __citus_certificates.authority }}"
  when: __citus_certificates.needs_authority

- name: Install the trusted CA certificates and the list of certificate names that may connect as nodes
  cistern.core.citus_server:
    phase: trust
    node: "{{ __citus_server }}"
  when: __citus_certificates.needs_trust

- name: Install the externally issued certificate's key
  ansible.builtin.include_role:
    name: certificates
    tasks_from: issued
    rolespec_validate: false
    apply:
      tags: [citus, citus_configure]
  vars:
    certificates_authority: "{{ __citus_certificates.authority }}"
    certificates_server: "{{ __citus_certificates.server }}"
  when: __citus_certificates.needs_issued_key

- name: Issue the node's certificate
  ansible.builtin.include_role:
    name: certificates
    tasks_from: certificate
    rolespec_validate: false
    apply:
      tags: [citus, citus_configure]
  vars:
    certificates_authority: "{{ __citus_certificates.authority }}"
    certificates_server: "{{ __citus_certificates.server }}"
  when: __citus_certificates.needs_signature
