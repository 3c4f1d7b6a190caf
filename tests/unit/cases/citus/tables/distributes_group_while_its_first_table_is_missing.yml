# The other tables use the shard count declared for the missing table.
have: {conversations: null}
fresh: [messages, members]
steps:
  - [CITUS_TABLE_DISTRIBUTE, [members, conversation_id, 16]]
  - [CITUS_TABLE_DISTRIBUTE, [messages, conversation_id, members]]
notes:
  - [CITUS_TABLE_MISSING, conversations]
