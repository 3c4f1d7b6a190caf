have: {users: {user cistern-exporter: '#1 +ping on'}, users_on_disk: false}
steps:
  - [ACL_SET_USER, cistern-exporter]
