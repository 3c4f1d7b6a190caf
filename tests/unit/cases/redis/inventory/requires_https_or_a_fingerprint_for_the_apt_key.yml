hosts:
  a: {says: {redis_package_source: repository, redis_apt_repository: {uri: 'http://x', suite: y, components: [main], key: 'HTTP://x/key'}}}
  b:
    says:
      redis_deployment: b
      redis_package_source: repository
      redis_apt_repository: {uri: x, suite: y, components: [main], key: 'http://x/key', fingerprints: [b97b 0afc aa1a 47f0 44f2  44a0 7fcc 7d46 accc 4cf8]}
  c: {says: {redis_deployment: c, redis_package_source: redis.io, redis_apt_repository: {fingerprints: [7FCC7D46ACCC4CF8]}}}
errors:
  - [APT_KEY_INSECURE, redis_apt_repository, '[a]']
  - [VAR_INVALID_FORMAT, redis_apt_repository, 7FCC7D46ACCC4CF8, '[c]']
