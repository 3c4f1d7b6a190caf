hosts: {c: {says: {citus_hba: [{user: ops, address: 10.0.0.0/8, method: trust}]}}}
errors:
  - [VAR_INVALID_CHOICE, citus_hba, method, scram-sha-256, cert, peer, reject, trust, '[c]']
