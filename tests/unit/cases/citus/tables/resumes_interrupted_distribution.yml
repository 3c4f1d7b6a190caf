fresh: [messages, unread]
steps:
  - [CITUS_TABLE_DISTRIBUTE, [unread, user_id, users]]
  - [CITUS_TABLE_DISTRIBUTE, [messages, conversation_id, members]]
