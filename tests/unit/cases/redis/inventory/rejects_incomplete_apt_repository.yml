hosts: {a: {says: {redis_package_source: repository, redis_apt_repository: {uri: 'http://x', key: k, suit: y}}}}
errors:
  - [VAR_UNKNOWN_KEY, redis_apt_repository, suit, suite, '[a]']
  - [VAR_MISSING_KEY, redis_apt_repository, 'suite, components', redis_package_source, '[a]']
