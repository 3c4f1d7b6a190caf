---
# Included if Redis requires a client certificate.

- name: Check the name, issuer and expiry of the client certificate
  cistern.core.client_certificate:
    certificate: "{{ __app_env_client.server.certificate }}"
    key: "{{ __app_env_client.server.key }}"
    owner: "{{ __app_env_client.server.owner }}"
    common_name: "{{ __app_env_client.server.common_name }}"
    authority: "{{ __app_env_client.issuer }}"
    rotate: "{{ __app_env_client.rotate }}"
  register: __app_env_certificate

- name: Check that the .env file can be updated before changing the host
  cistern.core.env_file:
    validate_only: true
    path: "{{ __app_env_file.path }}"
    assignments: "{{ __app_env_file.assignments }}"
    files: []
    owner: "{{ __app_env_file.owner }}"
    group: "{{ __app_env_file.group }}"
    has_client_key: "{{ __app_env_file.has_client_key }}"
    host: "{{ __app_env_file.host }}"
    frozen: "{{ __app_env_file.frozen }}"
    protected_urls: "{{ __app_env_file.protected_urls }}"
    database_login: "{{ __app_env_file.database_login | default(omit, true) }}"
    confirm: "{{ __app_env_file.confirm }}"
  when: __app_env_certificate.renewal_reason != ''

- name: Install the CA certificates
  cistern.core.managed_files:
    files: "{{ lookup('cistern.core.spec', 'app_env.redis_ca_files') }}"
  when: __app_env_certificate.renewal_reason != ''

- name: Install the packages for key generation
  cistern.core.apt:
    name: [openssl, python3-cryptography]
    update_cache: true
    cache_valid_time: 3600
  when: __app_env_certificate.renewal_reason != '' and not ansible_check_mode

- name: Issue the client certificate
  ansible.builtin.include_role:
    name: certificates
    tasks_from: client
    rolespec_validate: false
  vars:
    certificates_authority: "{{ __app_env_client.authority }}"
    certificates_server: "{{ __app_env_client.server }}"
  when: __app_env_certificate.renewal_reason != '' and not ansible_check_mode
