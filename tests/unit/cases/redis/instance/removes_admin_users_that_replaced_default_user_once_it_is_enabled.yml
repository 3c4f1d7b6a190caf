state:
  wanted: {user cistern-admin: '', user cistern-sentinel: ''}
  running: {user cistern-admin: '#1 +@all ~* on', user cistern-sentinel: '#2 +ping on'}
  on_disk: {user cistern-admin: '', user cistern-sentinel: ''}
steps:
  - [ACL_REMOVE_USER, cistern-admin]
  - [ACL_REMOVE_USER, cistern-sentinel]
