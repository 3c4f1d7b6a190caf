spec: {password: secret}
state:
  acl_file: /etc/redis/users.acl
  acl_default: {is_enabled: true, nopass: false, digests: [aa, 2bb80d537b1da3e38bd30361aa855686bde0eacd7162fef6a25fe97bf527a25b], has_all_commands: true}
  running: {aclfile: /etc/redis/users.acl}
  wanted: {aclfile: /etc/redis/users.acl}
  on_disk: {aclfile: /etc/redis/users.acl}
steps: []
