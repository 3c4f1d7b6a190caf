---
# Creates the CA described by certificates_authority: {dir, passphrase, name}. The roles skip this file if a CA exists.

- name: Certificates | Create the CA directory
  ansible.builtin.file:
    path: "{{ certificates_authority.dir }}"
    state: directory
    mode: '0700'

- name: Certificates | Keep private keys out of git
  ansible.builtin.lineinfile:
    path: "{{ certificates_authority.dir }}/.gitignore"
    line: '*.key'
    create: true
    mode: '0644'

- name: Certificates | Generate the CA's private key
  community.crypto.openssl_privatekey:
    path: "{{ certificates_authority.dir }}/ca.key"
    # An elliptic curve would fail with Ubuntu 26.04's Python libraries; see certificate.yml. A CA's key is not used in handshakes.
    type: RSA
    size: 3072
    passphrase: "{{ certificates_authority.passphrase or omit }}"
    # A key without ca.crt may be the only copy of the operator's own CA key.
    cipher: "{{ 'auto' if __certificates_encrypts_ca else omit }}"  # required by community.crypto 2.17
    regenerate: never
    mode: '0600'

- name: Certificates | Create the CA's signing request
  community.crypto.openssl_csr_pipe:
    privatekey_path: "{{ certificates_authority.dir }}/ca.key"
    privatekey_passphrase: "{{ certificates_authority.passphrase or omit }}"
    # A common name has at most 64 characters.
    common_name: "{{ certificates_authority.name[:64] }}"
    use_common_name_for_san: false
    basic_constraints: ['CA:TRUE', 'pathlen:0']
    basic_constraints_critical: true
    key_usage: [keyCertSign, cRLSign]
    key_usage_critical: true
  register: __certificates_ca_request
  changed_when: false

- name: Certificates | Create the self-signed CA certificate
  community.crypto.x509_certificate:
    path: "{{ certificates_authority.dir }}/ca.crt"
    csr_content: "{{ __certificates_ca_request.csr }}"
    privatekey_path: "{{ certificates_authority.dir }}/ca.key"
    privatekey_passphrase: "{{ certificates_authority.passphrase or omit }}"
    provider: selfsigned
    # Allow for clock skew on the hosts.
    selfsigned_not_before: -1d
    selfsigned_not_after: +3650d
    mode: '0644'
