versions: ['6.0', '7.0', '8.0', null]
config: {user: [app on, app off]}
errors:
  - [ACL_USER_DUPLICATE, user, app]
