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
