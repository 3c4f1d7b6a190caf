---
# The certificate's subject alternative names.
__certificates_names: "{{ certificates_server.names | map('cistern.core.alternative_name') | list }}"
# Whether the CA comes from variables instead of ca.crt and ca.key.
__certificates_uses_variables: "{{ certificates_authority.certificate | default('') != '' }}"
# The lookup decrypts a vault-encrypted file.
__certificates_key: >-
  {{ certificates_authority.key if __certificates_uses_variables else lookup('ansible.builtin.file', certificates_authority.dir ~ '/ca.key') }}
__certificates_encrypts_ca: "{{ certificates_authority.passphrase is truthy }}"
# Both times have the format YYYYMMDDHHMMSSZ.
__certificates_requested_end: "{{ '%Y%m%d%H%M%SZ' | strftime(now().timestamp() + certificates_server.days | int * 86400, utc=true) }}"
__certificates_ca_end: "{{ (__certificates_ca | community.crypto.x509_certificate_info).not_after }}"
__certificates_ca: >-
  {{ certificates_authority.certificate if __certificates_uses_variables else lookup('ansible.builtin.file', certificates_authority.dir ~ '/ca.crt') }}
