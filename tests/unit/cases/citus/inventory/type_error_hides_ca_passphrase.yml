hosts: {c: {says: {citus_ca_passphrase: [not, this]}}}
errors:
  - [VAR_WRONG_TYPE, citus_ca_passphrase, '[c]']
