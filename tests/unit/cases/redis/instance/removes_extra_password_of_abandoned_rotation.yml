# The rotation stopped while the server accepted both passwords, and the inventory was reverted. requirepass never changed.
have: {former: true, wrong_default: true}
steps:
  - [ACL_SET_DEFAULT_PASSWORD]
  - [FILE_WRITE, /etc/redis/redis.conf]
