---
- name: Check the name, issuer and expiry of the client certificate
  cistern.core.client_certificate:
    certificate: "{{ __redis_proxy_client.server.certificate }}"
    key: "{{ __redis_proxy_client.server.key }}"
    owner: "{{ __redis_proxy_client.server.owner }}"
    common_name: "{{ __redis_proxy_client.server.common_name }}"
    authority: "{{ __redis_proxy_client.issuer }}"
    rotate: "{{ __redis_proxy_client.rotate }}"
  register: __redis_proxy_certificate

- name: Issue the client certificate
  ansible.builtin.include_role: {name: certificates, tasks_from: client, rolespec_validate: false}
  vars:
    certificates_authority: "{{ __redis_proxy_client.authority }}"
    certificates_server: "{{ __redis_proxy_client.server }}"
  when: __redis_proxy_certificate.renewal_reason != '' and not ansible_check_mode
