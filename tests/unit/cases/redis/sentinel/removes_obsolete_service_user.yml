have: {users: {user cistern-exporter: ''}, users_running: {user cistern-exporter: '#1 +ping on'}, users_on_disk: false}
steps:
  - [ACL_REMOVE_USER, cistern-exporter]
