# The rotation stopped while the server accepted both passwords, and the inventory was reverted. requirepass never changed.
state: {has_second_password: true, has_conflicting_users: true}
steps:
  - [ACL_SET_DEFAULT_PASSWORD]
  - [FILE_WRITE, /etc/redis/redis.conf]
