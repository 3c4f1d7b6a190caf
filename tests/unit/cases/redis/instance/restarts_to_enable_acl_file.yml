spec: {password: secret, immutable: {'6.0': [aclfile]}}
state:
  acl_file: /etc/redis/users.acl
  acl_default: {is_enabled: true, nopass: false, digests: [2bb80d537b1da3e38bd30361aa855686bde0eacd7162fef6a25fe97bf527a25b], has_all_commands: true}
  running: {aclfile: ''}
  wanted: {aclfile: /etc/redis/users.acl}
  on_disk: {aclfile: ''}
steps:
  - [FILE_WRITE, /etc/redis/redis.conf]
  - [UNIT_RESTART, redis-server.service, [aclfile, '""', /etc/redis/users.acl]]
