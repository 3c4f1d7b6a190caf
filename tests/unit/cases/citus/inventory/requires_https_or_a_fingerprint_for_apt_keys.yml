hosts:
  c:
    says:
      postgresql_package_source: repository
      postgresql_apt_repository: {uri: 'http://x', suite: y, components: [main], key: 'http://x/key'}
      # Only pins the key of the vendor's repository.
      citus_apt_repository: {fingerprints: [B97B0AFCAA1A47F044F244A07FCC7D46ACCC4CF8]}
errors:
  - [APT_KEY_INSECURE, postgresql_apt_repository, '[c]']
