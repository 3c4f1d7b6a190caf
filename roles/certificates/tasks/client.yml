---
# Issues and installs a client certificate for local services. certificates_server also has `certificate`, the path to install it at.

- name: Certificates | Issue the client certificate
  ansible.builtin.import_tasks: certificate.yml

- name: Certificates | Install the client certificate and its key
  cistern.core.client_certificate:
    certificate: "{{ certificates_server.certificate }}"
    key: "{{ certificates_server.key }}"
    owner: "{{ certificates_server.owner }}"
    content: "{{ __certificates_signed.certificate }}"
