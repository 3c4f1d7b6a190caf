---
# A new key of a server, made on its host and never leaving it, and a certificate for it: __certificates_signed.certificate. Both
# are put in place by the module that converges the server, by certificates_server: {key, owner, common_name, names, days} and
# certificates_authority.

- name: Certificates | Refuse to sign without the key of the CA
  ansible.builtin.assert:
    that: (certificates_authority.dir ~ '/ca.key') is file
    fail_msg: >-
      [TLS_CA_KEY_MISSING]
      {{ certificates_authority.dir }} on the controller has no ca.key, and {{ inventory_hostname }} is due a certificate. Put the key
      there; one of a server that somebody else has issued goes by issued/{{ inventory_hostname }}.crt and issued/{{ inventory_hostname }}.key.
    quiet: true
  when: not __certificates_uses_variables

- name: Certificates | Refuse to sign with a key that is not opened
  ansible.builtin.assert:
    that: certificates_authority.passphrase | default('', true) != '' or 'ENCRYPTED' not in __certificates_key
    fail_msg: >-
      [TLS_CA_PASSPHRASE_MISSING]
      {{ certificates_authority.dir }}/ca.key has a passphrase, and {{ inventory_hostname }} is due a certificate. Write it into the vault, as
      redis_ca_passphrase or citus_ca_passphrase.
    quiet: true
  when: not __certificates_uses_variables

- name: Certificates | Require a key variable that stays in memory
  ansible.builtin.assert:
    that: certificates_authority.key != '' and not lookup('ansible.builtin.config', 'DEFAULT_KEEP_REMOTE_FILES')
    fail_msg: >-
      {{ '[TLS_CA_KEY_EXPOSED] With keep_remote_files, Ansible would write the CA key to disk. Unset ANSIBLE_KEEP_REMOTE_FILES.'
         if certificates_authority.key != '' else
         '[TLS_CA_KEY_MISSING] ' ~ inventory_hostname ~ ' needs a new certificate, but only the CA certificate is set. '
         ~ 'Set redis_ca_key or citus_ca_key too.' }}
    quiet: true
  when: __certificates_uses_variables

- name: Certificates | Make the folder of keys
  ansible.builtin.file:
    path: "{{ certificates_server.key | dirname }}"
    state: directory
    owner: root
    group: root
    mode: '0755'

- name: Certificates | Make a key
  community.crypto.openssl_privatekey:
    path: "{{ certificates_server.key }}.new"
    type: ECC
    curve: secp256r1
    force: true
    owner: "{{ certificates_server.owner }}"
    group: "{{ certificates_server.owner }}"
    mode: '0600'

- name: Certificates | Describe the server
  community.crypto.openssl_csr_pipe:
    privatekey_path: "{{ certificates_server.key }}.new"
    common_name: "{{ certificates_server.common_name }}"
    subject_alt_name: "{{ __certificates_names or omit }}"
    use_common_name_for_san: false
    key_usage: [digitalSignature, keyAgreement]
    # what has no name is no server
    extended_key_usage: "{{ ['clientAuth'] + (['serverAuth'] if certificates_server.names else []) }}"
  register: __certificates_request
  changed_when: false

# a host in other hands could ask for the name of a user who may do more, or of a server
- name: Certificates | Refuse to sign what was not described
  ansible.builtin.assert:
    that:
      - (__certificates_requested.subject_ordered | map('list') | list) == [['commonName', certificates_server.common_name]]
      - __certificates_requested.basic_constraints is none
      - (__certificates_requested.subject_alt_name or []) | symmetric_difference(__certificates_names) == []
      - certificates_server.names != [] or __certificates_requested.extended_key_usage == ['TLS Web Client Authentication']
    fail_msg: >-
      [TLS_CSR_MISMATCH]
      {{ inventory_hostname }} asks for another certificate than it was told to, so that it may be in other hands. Nothing was signed.
    quiet: true
  vars:
    __certificates_requested: "{{ __certificates_request.csr | community.crypto.openssl_csr_info }}"

- name: Certificates | Let the CA sign
  community.crypto.x509_certificate_pipe:
    csr_content: "{{ __certificates_request.csr }}"
    provider: ownca
    ownca_path: "{{ omit if __certificates_uses_variables else certificates_authority.dir ~ '/ca.crt' }}"
    ownca_content: "{{ certificates_authority.certificate if __certificates_uses_variables else omit }}"
    ownca_privatekey_content: "{{ __certificates_key }}"
    ownca_privatekey_passphrase: "{{ certificates_authority.passphrase or omit }}"
    # the clock of the host may be behind
    ownca_not_before: -1d
    ownca_not_after: "+{{ certificates_server.days }}d"
  register: __certificates_signed
  delegate_to: localhost
  become: false
  vars:
    # Without pipelining, Ansible writes the module's arguments, including the key, to a temporary file.
    ansible_pipelining: true
