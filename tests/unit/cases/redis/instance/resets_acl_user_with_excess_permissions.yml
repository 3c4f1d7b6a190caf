state: {wanted: {user cistern-exporter: '#1 +ping on'}, on_disk: {user cistern-exporter: '#1 +ping on'}, running: {user cistern-exporter: '#1 +@all on'}}
steps:
  - [ACL_SET_USER, cistern-exporter]
