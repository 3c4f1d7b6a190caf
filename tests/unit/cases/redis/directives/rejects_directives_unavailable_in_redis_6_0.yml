versions: ['6.0.16']
config: {hash-max-listpack-value: 64, hash-max-ziplist-entries: 64, user: app on +@all +config|get}
errors:
  - [REDIS_DIRECTIVE_TOO_NEW, hash-max-listpack-value, hash-max-ziplist-value, ['7.0', '6.0']]
  - [ACL_SUBCOMMAND_UNSUPPORTED, user, app, "'+config|get'", '7.0']
