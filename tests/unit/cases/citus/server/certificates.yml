installs_certificate_and_files_before_reload_and_restart:
  want: {settings: {max_connections: 200}, conf: {content: y}, phase: restart}
  have:
    new_values: {max_connections: '200'}
    tls: {renewal: {code: TLS_CERT_EXPIRED, problem: details}}
    files: {/etc/postgresql/15/citus/pg_hba.conf: null}
    versions: {postgresql: ['15.19', '15.20']}
  steps:
    - [TLS_INSTALL_CERTIFICATE, details]
    - [FILE_WRITE, /etc/postgresql/15/citus/pg_hba.conf]
    - [FILE_WRITE, /etc/postgresql/15/citus/conf.d/50-cistern.conf]
    - [CITUS_RELOAD_CONFIG, 15/citus]
    - [UNIT_RESTART, [15/citus, max_connections, 100, 200, postgresql, '15.19', '15.20']]

installs_certificate_before_writing_settings:
  want: {settings: {work_mem: 8MB}, conf: {content: y}}
  have: {tls: {renewal: {code: TLS_CERT_MISSING, problem: details}}}
  steps:
    - [TLS_INSTALL_CERTIFICATE, details]
    - [FILE_WRITE, /etc/postgresql/15/citus/conf.d/50-cistern.conf]
    - [CITUS_RELOAD_CONFIG, 15/citus]

installs_missing_certificate:
  have: {tls: {renewal: {code: TLS_CERT_MISSING, problem: details}}}
  steps:
    - [TLS_INSTALL_CERTIFICATE, details]
    - [CITUS_RELOAD_CONFIG, 15/citus]

new_ca_updates_only_trust_file:
  # The certificate is kept: nodes trust both CAs during the rotation.
  have: {tls: {is_bundle_current: false}, files: {/etc/ssl/cistern-citus/ca.crt: {text: old}}}
  steps:
    - [FILE_WRITE, /etc/ssl/cistern-citus/ca.crt]
    - [CITUS_RELOAD_CONFIG, 15/citus]

renews_expired_certificate:
  have: {tls: {renewal: {code: TLS_CERT_EXPIRED, problem: details}}}
  steps:
    - [TLS_INSTALL_CERTIFICATE, details]
    - [CITUS_RELOAD_CONFIG, 15/citus]

renews_expiring_certificate:
  have: {tls: {renewal: {code: TLS_CERT_EXPIRING, problem: details}}}
  steps:
    - [TLS_INSTALL_CERTIFICATE, details]
    - [CITUS_RELOAD_CONFIG, 15/citus]

replaces_certificate_of_other_ca:
  have: {tls: {renewal: {code: TLS_CERT_OTHER_CA, problem: details}}}
  steps:
    - [TLS_INSTALL_CERTIFICATE, details]
    - [CITUS_RELOAD_CONFIG, 15/citus]

replaces_certificate_when_ca_is_missing:
  have: {tls: {renewal: {code: TLS_CA_MISSING, problem: details}}}
  steps:
    - [TLS_INSTALL_CERTIFICATE, details]
    - [CITUS_RELOAD_CONFIG, 15/citus]

replaces_certificate_with_missing_name:
  have: {tls: {renewal: {code: TLS_CERT_NAME_MISMATCH, problem: details}}}
  steps:
    - [TLS_INSTALL_CERTIFICATE, details]
    - [CITUS_RELOAD_CONFIG, 15/citus]
