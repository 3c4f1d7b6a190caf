spec: {password: secret}
state:
  acl_file: /etc/redis/users.acl
  acl_default: {is_enabled: true, nopass: false, digests: [aa], has_all_commands: true}
  running: {aclfile: /etc/redis/users.acl}
  wanted: {aclfile: /etc/redis/users.acl}
  on_disk: {aclfile: /etc/redis/users.acl}
steps:
  - [ACL_SET_DEFAULT_PASSWORD]
  - [ACL_SAVE_FILE, /etc/redis/users.acl]
