have: {users: null}
fresh: [unread]
steps:
  - [CITUS_TABLE_DISTRIBUTE, [unread, user_id, 8]]
notes:
  - [CITUS_TABLE_MISSING, users]
