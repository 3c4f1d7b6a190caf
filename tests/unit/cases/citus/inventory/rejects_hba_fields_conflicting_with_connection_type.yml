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
