state: {wanted_users: {user cistern-exporter: '#1 +ping on'}, are_users_saved: false}
steps:
  - [ACL_SET_USER, cistern-exporter]
