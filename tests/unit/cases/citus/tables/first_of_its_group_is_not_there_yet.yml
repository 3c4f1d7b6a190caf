# the others need not wait for it: they are told how many shards it is to have
have: {conversations: null}
fresh: [messages, members]
steps:
  - [CITUS_TABLE_DISTRIBUTE, [members, conversation_id, 16]]
  - [CITUS_TABLE_DISTRIBUTE, [messages, conversation_id, members]]
notes:
  - [CITUS_TABLE_MISSING, conversations]
