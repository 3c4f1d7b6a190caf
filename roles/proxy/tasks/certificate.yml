---
- name: Check the name, issuer and expiry of the client certificate
  cistern.core.client_certificate:
    certificate: "{{ __proxy_client.server.certificate }}"
    key: "{{ __proxy_client.server.key }}"
    owner: "{{ __proxy_client.server.owner }}"
    common_name: "{{ __proxy_client.server.common_name }}"
    authority: "{{ __proxy_client.issuer }}"
    rotate: "{{ __proxy_client.rotate }}"
  register: __proxy_certificate

- name: Issue the client certificate
  ansible.builtin.include_role: {name: certificates, tasks_from: client, rolespec_validate: false}
  vars:
    certificates_authority: "{{ __proxy_client.authority }}"
    certificates_server: "{{ __proxy_client.server }}"
  when: __proxy_certificate.renewal_reason != '' and not ansible_check_mode
