# The users of the ACL file stay in effect until the restart.
spec: {immutable: {'6.0': [aclfile]}}
state: {open_addresses: [127.0.0.1], wanted: {aclfile: ''}, on_disk: {aclfile: ''}, running: {aclfile: /etc/redis/users.acl}}
steps:
  - [UNIT_RESTART, redis-server.service, [aclfile, /etc/redis/users.acl, '""']]
