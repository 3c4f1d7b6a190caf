---
# Uploads the key of an externally issued certificate with the suffix .new, where certificate.yml would generate one. Input: certificates_authority
# and certificates_server {key, owner}.

- name: Certificates | Upload the key of the externally issued certificate
  ansible.builtin.copy:
    src: "{{ certificates_authority.dir }}/issued/{{ inventory_hostname }}.key"
    dest: "{{ certificates_server.key }}.new"
    owner: "{{ certificates_server.owner }}"
    group: "{{ certificates_server.owner }}"
    mode: '0600'
  # The diff would reveal the key.
  diff: false
