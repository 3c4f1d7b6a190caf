# YAML parses 1_000 as 1000, 0123456 as 42798 and `on` as true.
hosts:
  a:
    says:
      citus_backup:
        # yamllint disable-line rule:octal-values rule:truthy
        repository: {type: s3, s3-bucket: 1_000, s3-endpoint: s3.example.net, s3-region: on, s3-key: 0123456}
        password: geheim-geheim-geheim
errors:
  - [VAR_WRONG_TYPE, citus_backup, s3-bucket, '[a]']
  - [VAR_WRONG_TYPE, citus_backup, s3-region, '[a]']
  - [VAR_WRONG_TYPE, citus_backup, s3-key, '[a]']
