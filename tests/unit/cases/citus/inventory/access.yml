accepts_client_networks_on_one_node_only:
  common: {citus_client_networks: []}
  hosts: {c: {says: {citus_client_networks: [192.0.2.0/24]}}, w: }

accepts_database_name_with_pg_prefix:
  # PostgreSQL reserves the prefix for roles, but not for databases.
  hosts: {c: {says: {citus_database: pg_app}}}

accepts_valid_hba_entries:
  hosts:
    c:
      says:
        citus_hba:
          - {user: ops, address: 10.0.0.0/8}
          - {user: 'ops,dba', address: '2001:db8::/32', method: cert, options: 'map=ops clientname=DN'}
          - {user: monitoring, type: local, method: peer}
          - {user: all, address: all, type: host, method: reject}
          - {user: backup, address: backup.example.org}
          - {user: "+bürgerämter,O'Neil", address: .example.org, database: Übersicht}

rejects_differing_passwords_without_showing_them:
  hosts: {c: {}, w: {says: {citus_password: another that is long}}}
  errors:
    - [VAR_DIFFERS_BETWEEN_HOSTS, citus_password, group_vars/citus, '[w]']

rejects_hba_entry_with_trust_method:
  hosts: {c: {says: {citus_hba: [{user: ops, address: 10.0.0.0/8, method: trust}]}}}
  errors:
    - [VAR_INVALID_CHOICE, citus_hba, method, scram-sha-256, cert, peer, reject, trust, '[c]']

rejects_hba_entry_with_unknown_key:
  hosts: {c: {says: {citus_hba: [{user: ops, adress: 10.0.0.0/8, address: 10.0.0.0/8}]}}}
  errors:
    - [VAR_UNKNOWN_KEY, citus_hba, adress, address, '[c]']

rejects_hba_entry_without_user:
  hosts: {c: {says: {citus_hba: [{user: ops, address: 10.0.0.0/8}, {address: 10.0.0.0/8}]}}}
  errors:
    - [VAR_MISSING_KEY, citus_hba, user, '[c]']

rejects_hba_fields_conflicting_with_connection_type:
  hosts:
    c:
      says:
        citus_hba:
          - {user: one, type: local, method: cert}
          - {user: two, type: host, method: peer, address: 10.0.0.0/8}
          - {user: three, type: local, address: 10.0.0.5, method: peer}
          - {user: four, type: host}
  errors:
    - [CITUS_HBA_CERT_WITHOUT_TLS, citus_hba, '[c]']
    - [CITUS_HBA_PEER_NOT_LOCAL, citus_hba, '[c]']
    - [CITUS_HBA_LOCAL_WITH_ADDRESS, citus_hba, '[c]']
    - [CITUS_HBA_ADDRESS_MISSING, citus_hba, four, '[c]']

rejects_relative_ca_directory:
  hosts:
    c:
      says: {citus_ca_dir: secrets/ca}
  errors:
    - [VAR_INVALID_FORMAT, citus_ca_dir, '[c]']

rejects_invalid_certificate_names:
  hosts:
    c:
      says:
        citus_ca_dir: ''
        citus_certificate_names: ['*.example.org', '2001:db8::1', 192.0.2.7, db1, dätenbank.example.org, a b, '', 'x"y', a..b, 192.0.2.256, 'cafe:1', null]
  errors:
    - [VAR_INVALID_FORMAT, citus_ca_dir, '[c]']
    - [VAR_INVALID_ADDRESS, citus_certificate_names, dätenbank.example.org, xn--dtenbank-0za.example.org, '[c]']
    - [VAR_INVALID_ADDRESS, citus_certificate_names, a b, '[c]']
    - [VAR_INVALID_ADDRESS, citus_certificate_names, '''''', '[c]']
    - [VAR_INVALID_ADDRESS, citus_certificate_names, x"y, '[c]']
    - [VAR_INVALID_ADDRESS, citus_certificate_names, a..b, '[c]']
    - [VAR_INVALID_ADDRESS, citus_certificate_names, 192.0.2.256, '[c]']
    - [VAR_INVALID_ADDRESS, citus_certificate_names, 'cafe:1', '[c]']
    - [VAR_INVALID_ADDRESS, citus_certificate_names, None, '[c]']

rejects_invalid_client_networks:
  hosts: {c: {says: {citus_client_networks: [10.0.0.0/8, 10.0.0.5, 10.0.0.5/24, all, 7, '2001:DB8::/32', '2001:db8::1']}}}
  errors:
    - [VAR_INVALID_NETWORK, citus_client_networks, 10.0.0.5, 10.0.0.5/32, '[c]']
    - [VAR_INVALID_NETWORK, citus_client_networks, 10.0.0.5/24, 10.0.0.0/24, '[c]']
    - [VAR_INVALID_NETWORK, citus_client_networks, all, 192.0.2.0/24, '[c]']
    - [VAR_INVALID_NETWORK, citus_client_networks, 7, 192.0.2.0/24, '[c]']
    - [VAR_INVALID_NETWORK, citus_client_networks, '2001:db8::1', '2001:db8::1/128', '[c]']

rejects_invalid_hba_entries:
  hosts:
    c:
      says:
        citus_hba:
          - {user: one}
          - {user: two, type: local, address: 10.0.0.0/8}
          - {user: three, address: 10.0.0.5}
          - {user: four, address: 10.0.0.5/24, method: peer}
          - {user: five, address: 10.0.0.0/8, type: host, method: cert}
          - {user: six of them, address: samenet, database: 'a # b'}
          - {user: seven, address: 'db.example.org', options: "map=a\nmap=b"}
          - {user: 'ei"ght', address: 'büro.example.org', options: 'map="a'}
          - {user: '', database: '@nine', address: samenet}
  errors:
    - [CITUS_HBA_ADDRESS_MISSING, citus_hba, one, '[c]']
    - [CITUS_HBA_LOCAL_WITH_ADDRESS, citus_hba, '[c]']
    - [VAR_INVALID_NETWORK, citus_hba, address, 10.0.0.5, 10.0.0.5/32, '[c]']
    - [VAR_INVALID_NETWORK, citus_hba, address, 10.0.0.5/24, 10.0.0.0/24, '[c]']
    - [CITUS_HBA_PEER_NOT_LOCAL, citus_hba, '[c]']
    - [CITUS_HBA_CERT_WITHOUT_TLS, citus_hba, '[c]']
    - [CITUS_HBA_NAMES_INVALID, citus_hba, database, 'a # b', '[c]']
    - [CITUS_HBA_NAMES_INVALID, citus_hba, user, six of them, '[c]']
    - [CITUS_HBA_OPTIONS_INVALID, citus_hba, '[c]']
    - [VAR_INVALID_NETWORK, citus_hba, address, büro.example.org, 192.0.2.0/24, '[c]']
    - [CITUS_HBA_NAMES_INVALID, citus_hba, user, ei"ght, '[c]']
    - [CITUS_HBA_NAMES_INVALID, citus_hba, database, '@nine', '[c]']
    - [CITUS_HBA_NAMES_INVALID, citus_hba, user, '''''', '[c]']

rejects_numeric_password:
  hosts: {c: {says: {citus_password: 12345678901234567890}}}
  errors:
    - [VAR_WRONG_TYPE, citus_password, '[c]']

rejects_password_with_line_break:
  hosts: {c: {says: {citus_password: "two lines of\nsome length"}}}
  errors:
    - [VAR_LINE_BREAK, citus_password, '[c]']

rejects_reserved_role_and_database_names:
  # The superuser would get the application's password, and `all` is a keyword in pg_hba.conf.
  hosts: {c: {says: {citus_user: postgres, citus_database: all}}}
  errors:
    - [CITUS_NAME_RESERVED, citus_user, postgres, '[c]']
    - [CITUS_NAME_RESERVED, citus_database, all, '[c]']

rejects_role_name_with_pg_prefix:
  hosts: {c: {says: {citus_user: pg_app}}}
  errors:
    - [CITUS_NAME_RESERVED, citus_user, pg_app, '[c]']

rejects_unusable_ciphers:
  hosts: {c: {says: {citus_config: {ssl_ciphers: ECDHE+AESGCM}, citus_host_config: {ssl_ciphers: strong}}}}
  errors:
    - [TLS_CIPHERS_UNUSABLE, ssl_ciphers, citus_host_config, '[c]']

reports_password_missing_on_one_node_once:
  # The missing value is not also reported as a difference between hosts.
  hosts: {c: {}, w: {lacks: [citus_password]}}
  errors:
    - [VAR_MISSING, citus_password, group_vars/citus, '[w]']

requires_password:
  hosts: {c: {lacks: [citus_password]}, w: {lacks: [citus_password]}}
  errors:
    - [VAR_MISSING, citus_password, group_vars/citus]

type_error_hides_ca_passphrase:
  hosts: {c: {says: {citus_ca_passphrase: [not, this]}}}
  errors:
    - [VAR_WRONG_TYPE, citus_ca_passphrase, '[c]']

warns_of_empty_client_networks:
  common: {citus_client_networks: []}
  hosts: {c: null, w: null}
  warnings:
    - [CITUS_CLIENTS_EMPTY, citus_client_networks]
