state:
  is_new: true
  running_version: null
  users_without_password: [cistern-exporter]
  wanted_users: {user cistern-exporter: '+ping on (without a password)'}
steps:
  - [ACL_GENERATE_PASSWORD, cistern-exporter]
  - [FILE_WRITE, [/etc/redis/sentinel.conf, cache, 10.0.0.2 6379, 2]]
  - [UNIT_START, redis-sentinel.service]
  - [ACL_SET_USER, cistern-exporter]
