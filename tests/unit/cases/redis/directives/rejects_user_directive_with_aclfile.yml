versions: ['7.0']
config: {user: app on, aclfile: /etc/redis/users.acl}
errors:
  - [REDIS_DIRECTIVE_CONFLICT, aclfile]
