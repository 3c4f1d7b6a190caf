citus:
  a:
    says: {citus_address: 10.0.0.1, postgresql_version: '15'}
    found: {clusters: [{name: 15/citus}], listeners: [{port: 5432, process: {unit: postgresql@15-citus.service}}]}
