want: {users: null}
fresh: [unread]
steps:
  - [CITUS_TABLE_DISTRIBUTE, [unread, user_id, users]]
