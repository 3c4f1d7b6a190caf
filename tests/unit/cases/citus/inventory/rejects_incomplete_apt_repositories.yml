common:
  postgresql_package_source: repository
  postgresql_apt_repository: {uri: 'http://x', suite: noble}
  citus_apt_repository: {uri: 'http://y', suit: noble, components: main, key: ''}
hosts: {c: null, w: null}
errors:
  - [VAR_UNKNOWN_KEY, citus_apt_repository, suit, suite]
  - [VAR_MISSING_KEY, postgresql_apt_repository, 'components, key']
  - [VAR_MISSING_KEY, citus_apt_repository, 'suite, key']
