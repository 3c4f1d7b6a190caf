versions: ['7.0', '8.0']
config: {activedefrag: true}
errors:
  - [REDIS_DIRECTIVE_NEEDS_JEMALLOC, activedefrag]
