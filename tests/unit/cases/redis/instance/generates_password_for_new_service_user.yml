state:
  users_without_password: [cistern-exporter]
  wanted: {user cistern-exporter: '+ping -@all on (without a password)'}
  on_disk: {user cistern-exporter: ''}
  running: {user cistern-exporter: ''}
steps:
  - [ACL_GENERATE_PASSWORD, cistern-exporter]
  - [ACL_SET_USER, cistern-exporter]
  - [FILE_WRITE, /etc/redis/redis.conf]
