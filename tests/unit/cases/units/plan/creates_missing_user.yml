have: {users: []}
steps:
  - UNIT_CREATE_USERS
