---
# Generates a key on the host and signs a certificate for it, which is registered as __certificates_signed.certificate. The server's module installs
# both. Input: certificates_server {key, owner, common_name, names, days} and certificates_authority.

- name: Certificates | Require the CA's private key
  ansible.builtin.assert:
    that: (certificates_authority.dir ~ '/ca.key') is file
    fail_msg: >-
      [TLS_CA_KEY_MISSING]
      {{ inventory_hostname }} needs a new certificate, but {{ certificates_authority.dir }} on the controller has no ca.key. Restore the key,
      or provide an externally issued certificate as issued/{{ inventory_hostname }}.crt and issued/{{ inventory_hostname }}.key.
    quiet: true
  when: not __certificates_uses_variables

- name: Certificates | Require the passphrase of an encrypted CA key
  ansible.builtin.assert:
    that: certificates_authority.passphrase | default('', true) != '' or 'ENCRYPTED' not in __certificates_key
    fail_msg: >-
      [TLS_CA_PASSPHRASE_MISSING]
      {{ inventory_hostname }} needs a new certificate, but {{ certificates_authority.dir }}/ca.key is protected by a passphrase. Set
      redis_ca_passphrase or citus_ca_passphrase in the vault.
    quiet: true
  when: not __certificates_uses_variables

- name: Certificates | Require the CA key variable, and refuse keep_remote_files, which would write the key to disk
  ansible.builtin.assert:
    that: certificates_authority.key != '' and not lookup('ansible.builtin.config', 'DEFAULT_KEEP_REMOTE_FILES')
    fail_msg: >-
      {{ '[TLS_CA_KEY_EXPOSED] With keep_remote_files, Ansible would write the CA key to disk. Unset ANSIBLE_KEEP_REMOTE_FILES.'
         if certificates_authority.key != '' else
         '[TLS_CA_KEY_MISSING] ' ~ inventory_hostname ~ ' needs a new certificate, but only the CA certificate is set. '
         ~ 'Set redis_ca_key or citus_ca_key too.' }}
    quiet: true
  when: __certificates_uses_variables

- name: Certificates | Create the key directory
  ansible.builtin.file:
    path: "{{ certificates_server.key | dirname }}"
    state: directory
    owner: root
    group: root
    mode: '0755'

# Older releases of community.crypto find no elliptic curve in cryptography 46.0.5, which Ubuntu 26.04 has (community.crypto#981).
# OpenSSL creates the file with the mode 0600.
- name: Certificates | Generate a private key
  ansible.builtin.command:
    argv: [openssl, genpkey, -algorithm, EC, -pkeyopt, 'ec_paramgen_curve:P-256', -out, "{{ certificates_server.key }}.new"]
    expand_argument_vars: false
  changed_when: true

- name: Certificates | Create the certificate signing request
  community.crypto.openssl_csr_pipe:
    privatekey_path: "{{ certificates_server.key }}.new"
    common_name: "{{ certificates_server.common_name }}"
    subject_alt_name: "{{ __certificates_names or omit }}"
    use_common_name_for_san: false
    key_usage: [digitalSignature, keyAgreement]
    # A certificate without names is a client certificate.
    extended_key_usage: "{{ ['clientAuth'] + (['serverAuth'] if certificates_server.names else []) }}"
  register: __certificates_request
  changed_when: false

# A compromised host could request the name of a server or of a more privileged user.
- name: Certificates | Verify that the signing request has the expected names and usage
  ansible.builtin.assert:
    that:
      - (__certificates_requested.subject_ordered | map('list') | list) == [['commonName', certificates_server.common_name]]
      - __certificates_requested.basic_constraints is none
      - (__certificates_requested.subject_alt_name or []) | symmetric_difference(__certificates_names) == []
      - certificates_server.names != [] or __certificates_requested.extended_key_usage == ['TLS Web Client Authentication']
    fail_msg: >-
      [TLS_CSR_MISMATCH]
      The certificate signing request from {{ inventory_hostname }} is not the expected one. The host may be compromised. Nothing was signed.
    quiet: true
  vars:
    __certificates_requested: "{{ __certificates_request.csr | community.crypto.openssl_csr_info }}"

- name: Certificates | Sign the certificate
  community.crypto.x509_certificate_pipe:
    csr_content: "{{ __certificates_request.csr }}"
    provider: ownca
    ownca_path: "{{ omit if __certificates_uses_variables else certificates_authority.dir ~ '/ca.crt' }}"
    ownca_content: "{{ certificates_authority.certificate if __certificates_uses_variables else omit }}"
    ownca_privatekey_content: "{{ __certificates_key }}"
    ownca_privatekey_passphrase: "{{ certificates_authority.passphrase or omit }}"
    # Allow for clock skew on the host.
    ownca_not_before: -1d
    ownca_not_after: "{{ [__certificates_requested_end, __certificates_ca_end] | min }}"
  register: __certificates_signed
  delegate_to: localhost
  become: false
  vars:
    # Without pipelining, Ansible writes the module's arguments, including the key, to a temporary file.
    ansible_pipelining: true
