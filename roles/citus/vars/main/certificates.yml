---
# Certificates: all nodes have one name for each other, and their own addresses. One that somebody else has issued names its node.

__citus_common_name: citus-node
__citus_common_names: "{{ [__citus_common_name] + __citus_check.names }}"
__citus_issued: "{{ citus_ca_dir | cistern.core.issued_certificate(inventory_hostname) }}"
__citus_tls_folder: /etc/ssl/cistern-citus
__citus_certificate_names: "{{ ([citus_address] + citus_certificate_names) | unique }}"
__citus_authority: {dir: "{{ citus_ca_dir }}", passphrase: "{{ citus_ca_passphrase }}", name: CA of the Citus nodes}
__citus_ca: "{{ (citus_ca_dir ~ '/ca.crt') | cistern.core.text_of if (citus_ca_dir ~ '/ca.crt') is file else '' }}"
__citus_tls:
  ca: "{{ __citus_tls_folder }}/ca.crt"
  certificate: "{{ __citus_tls_folder }}/node.crt"
  key: "{{ __citus_tls_folder }}/node.key"
  ca_content: "{{ __citus_ca ~ (citus_ca_dir | cistern.core.trusted_authorities) }}"
  authority: "{{ __citus_ca }}"
  names: "{{ __citus_certificate_names }}"
  rotate: "{{ citus_rotate_certificates | default(false) | bool }}"
  days_left: 30
  issued: "{{ __citus_issued != '' }}"
  # one that was signed for another server of this host is not meant
  certificate_content: >-
    {{ __citus_issued or (__certificates_signed.certificate | default('')
                          if __certificates_signed is defined and __citus_observed is defined and __citus_due else '') }}
# hosts that get a certificate in this run
__citus_due: "{{ __citus_reported.tls.why != '' }}"
__citus_any_due: "{{ ansible_play_hosts_all | cistern.core.citus_certificates_due(hostvars) != [] }}"
