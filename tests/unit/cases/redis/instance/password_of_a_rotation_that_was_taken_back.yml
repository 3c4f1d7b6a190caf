# killed after the servers took both, and the former one is in the inventory again: requirepass has never been another
have: {former: true, wrong_default: true}
steps:
  - [ACL_SET_DEFAULT_PASSWORD]
  - [FILE_WRITE, /etc/redis/redis.conf]
