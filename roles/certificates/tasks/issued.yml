---
# Uploads the key of an externally issued certificate with the suffix .new, where certificate.yml would generate one. Input: certificates_authority
# and certificates_server {key, owner}.

# The copy module would first store the key in the SSH user's temporary directory.
- name: Certificates | Upload the key of the externally issued certificate
  cistern.core.managed_files:
    files:
      - source: "{{ certificates_authority.dir }}/issued/{{ inventory_hostname }}.key"
        path: "{{ certificates_server.key }}.new"
        owner: "{{ certificates_server.owner }}"
        group: "{{ certificates_server.owner }}"
        mode: '0600'
        secret: true
