hosts: {c: {says: {citus_hba: [{user: ops, adress: 10.0.0.0/8, address: 10.0.0.0/8}]}}}
errors:
  - [VAR_UNKNOWN_KEY, citus_hba, adress, address, '[c]']
