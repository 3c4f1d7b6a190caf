hosts: {c: {says: {citus_hba: [{user: ops, address: 10.0.0.0/8}, {address: 10.0.0.0/8}]}}}
errors:
  - [VAR_MISSING_KEY, citus_hba, user, '[c]']
