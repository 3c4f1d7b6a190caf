common: {redis_version: '7.2', redis_config: {activedefrag: true}}
hosts:
  a: {says: {redis_package_source: repository, redis_apt_repository: {uri: 'http://x', suite: y, components: [main], key: k}}}
  b: null
errors:
  - [REDIS_DIRECTIVE_NEEDS_JEMALLOC, activedefrag, redis_config, '[b]']
