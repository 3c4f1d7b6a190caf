---
# Where a certificate is due. First all nodes trust the CA, then the first of them shows a certificate of it. The key is made
# on the node and stays there, unless somebody else has issued both; configure.yml puts it in place together with its certificate.

- name: Certificates | Make the CA of the nodes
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
    certificates_authority: "{{ __citus_authority }}"
  when: __citus_any_due and __citus_ca == '' and not ansible_check_mode

- name: Certificates | Trust the CA, and the names in what it has signed
  cistern.core.citus_server:
    phase: trust
    node: __citus_server_args
  # in check mode the configuration tells of the names
  when: __citus_ca != '' and (not __citus_reported.tls.trusts or (__citus_any_due and __citus_check.names != [] and not ansible_check_mode))

- name: Certificates | Take the key of a certificate that comes from somebody else
  ansible.builtin.include_role:
    name: certificates
    tasks_from: issued
    rolespec_validate: false
    apply:
      tags: [citus, citus_configure]
  vars:
    certificates_authority: "{{ __citus_authority }}"
    certificates_server: "{{ dict(__citus_tls, owner='postgres') }}"
  when: __citus_due and __citus_tls.issued and __citus_state == 'present' and not ansible_check_mode

- name: Certificates | Issue the certificate of the node
  ansible.builtin.include_role:
    name: certificates
    tasks_from: certificate
    rolespec_validate: false
    apply:
      tags: [citus, citus_configure]
  vars:
    certificates_authority: "{{ __citus_authority }}"
    certificates_server: "{{ dict(__citus_tls, owner='postgres', common_name=__citus_common_name, days=citus_certificate_days) }}"
  when: __citus_due and not __citus_tls.issued and __citus_state == 'present' and not ansible_check_mode
