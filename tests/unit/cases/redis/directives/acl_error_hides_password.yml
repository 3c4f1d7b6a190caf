versions: ['7.0']
config: {user: 'app on <hunter2'}
errors:
  - [ACL_PASSWORD_NOT_PRESENT, user, app]
