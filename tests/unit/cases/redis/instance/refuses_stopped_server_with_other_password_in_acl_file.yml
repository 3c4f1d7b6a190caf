spec: {password: secret}
state:
  acl_file: /etc/redis/users.acl
  acl_default: {is_enabled: true, nopass: false, digests: [aa], has_all_commands: true}
  running: null
  running_version: null
  wanted: {aclfile: /etc/redis/users.acl}
  on_disk: {aclfile: /etc/redis/users.acl}
refused: [ACL_FILE_PASSWORD_MISMATCH, /etc/redis/users.acl, redis_password]
