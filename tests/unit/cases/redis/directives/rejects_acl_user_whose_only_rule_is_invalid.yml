versions: ['7.0']
config: {user: app +nosuch}
errors:
  - [ACL_COMMAND_UNKNOWN, user, app, nosuch, '7.0']
