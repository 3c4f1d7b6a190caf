versions: ['6.0', '7.0', '8.0', null]
config: {slave-priority: 10, replica-priority: 20}
errors:
  - [REDIS_DIRECTIVE_DUPLICATE, replica-priority, slave-priority]
