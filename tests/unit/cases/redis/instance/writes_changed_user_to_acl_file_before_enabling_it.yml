# ACL SAVE cannot write the file, because the server only uses it after the restart.
spec: {password: secret, immutable: {'6.0': [aclfile]}}
state:
  acl_file: /etc/redis/users.acl
  acl_default: {is_enabled: true, nopass: false, digests: [2bb80d537b1da3e38bd30361aa855686bde0eacd7162fef6a25fe97bf527a25b], has_all_commands: true}
  is_acl_file_current: false
  running: {aclfile: '', user cart: '#1 +ping on'}
  wanted: {aclfile: /etc/redis/users.acl, user cart: '#1 +get +ping on'}
  on_disk: {aclfile: '', user cart: '#1 +ping on'}
steps:
  - [ACL_SET_USER, cart]
  - [ACL_WRITE_FILE, /etc/redis/users.acl]
  - [FILE_WRITE, /etc/redis/redis.conf]
  - [UNIT_RESTART, redis-server.service, [aclfile, '""', /etc/redis/users.acl]]
