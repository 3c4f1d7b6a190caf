state: {wanted_users: {user cistern-exporter: ''}, running_users: {user cistern-exporter: '#1 +ping on'}, are_users_saved: false}
steps:
  - [ACL_REMOVE_USER, cistern-exporter]
