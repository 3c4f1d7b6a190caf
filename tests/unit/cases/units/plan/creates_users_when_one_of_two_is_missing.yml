want: {users: [a, b]}
have: {users: [a]}
steps:
  - UNIT_CREATE_USERS
