spec: {default_user: false}
state:
  wanted: {masteruser: cistern-replica, user cistern-admin: '#1 +@all ~* on'}
  running: {masteruser: '', user cistern-admin: ''}
  on_disk: {masteruser: '', user cistern-admin: ''}
  has_conflicting_users: true
steps:
  - [REDIS_SET_CONFIG, [masteruser, '""', cistern-replica]]
  - [ACL_SET_USER, cistern-admin]
  - [ACL_DISABLE_DEFAULT_USER]
  - [FILE_WRITE, /etc/redis/redis.conf]
