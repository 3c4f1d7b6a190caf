versions: ['7.0', '8.0']
config: {user: app on +nosuch}
errors:
  - [ACL_COMMAND_UNKNOWN, user, app, nosuch]
