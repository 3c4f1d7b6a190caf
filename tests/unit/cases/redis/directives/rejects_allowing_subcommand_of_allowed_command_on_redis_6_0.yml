versions: ['6.0']
config: {user: app on +config +config|get}
errors:
  - [ACL_SUBCOMMAND_UNSUPPORTED, user, app, "'+config|get'", '7.0']
