state: {wanted: {user cistern-warm: ''}, on_disk: {user cistern-warm: '#1 +set on'}, running: {user cistern-warm: '#1 +set on'}}
steps:
  - [ACL_REMOVE_USER, cistern-warm]
  - [FILE_WRITE, /etc/redis/redis.conf]
