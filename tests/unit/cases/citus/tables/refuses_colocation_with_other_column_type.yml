have: {messages: {columns: {conversation_id: integer}}}
fresh: [messages]
refused:
  - [CITUS_COLOCATION_TYPE_MISMATCH, [messages, members, conversation_id, integer, conversation_id, bigint]]
