state:
  acl_file: /etc/redis/users.acl
  wanted: {aclfile: /etc/redis/users.acl, user cistern-exporter: '#1 +ping on'}
  on_disk: {aclfile: /etc/redis/users.acl, user cistern-exporter: '#1 +ping on'}
  running: {aclfile: /etc/redis/users.acl, user cistern-exporter: ''}
steps:
  - [ACL_SET_USER, cistern-exporter]
  - [ACL_SAVE_FILE, /etc/redis/users.acl]
