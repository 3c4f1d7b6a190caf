want: {password: secret}
have:
  acl_file: /etc/redis/users.acl
  acl_default: {'on': true, nopass: false, digests: [aa], commands: true}
  running: {aclfile: /etc/redis/users.acl}
  wanted: {aclfile: /etc/redis/users.acl}
  on_disk: {aclfile: /etc/redis/users.acl}
steps:
  - [ACL_SET_DEFAULT_PASSWORD]
  - [ACL_SAVE_FILE, /etc/redis/users.acl]
