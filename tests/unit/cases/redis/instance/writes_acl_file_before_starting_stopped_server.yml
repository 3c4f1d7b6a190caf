spec: {password: secret}
state:
  acl_file: /etc/redis/users.acl
  acl_default: {is_enabled: true, nopass: false, digests: [2bb80d537b1da3e38bd30361aa855686bde0eacd7162fef6a25fe97bf527a25b], has_all_commands: true}
  is_acl_file_current: false
  running: null
  running_version: null
  unit: {enabled: disabled}
  wanted: {aclfile: /etc/redis/users.acl, user cistern-exporter: '#1 +ping on'}
  on_disk: {aclfile: /etc/redis/users.acl, user cistern-exporter: '#1 +ping on'}
steps:
  - [ACL_WRITE_FILE, /etc/redis/users.acl]
  - [UNIT_START, redis-server.service]
  - [UNIT_ENABLE, redis-server.service]
