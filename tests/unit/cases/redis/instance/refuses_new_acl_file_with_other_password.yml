want: {password: secret, immutable: [aclfile]}
have:
  acl_file: /etc/redis/users.acl
  acl_default: {'on': true, nopass: false, digests: [aa], commands: true}
  running: {aclfile: ''}
  wanted: {aclfile: /etc/redis/users.acl}
  on_disk: {aclfile: ''}
refused: [ACL_FILE_PASSWORD_MISMATCH, /etc/redis/users.acl, redis_password]
