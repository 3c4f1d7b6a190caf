common: {postgresql_package_source: repository, citus_apt_repository: {}}
hosts: {c: }
errors:
  - [VAR_MISSING_KEY, postgresql_apt_repository, 'uri, suite, components, key', '[c]']
