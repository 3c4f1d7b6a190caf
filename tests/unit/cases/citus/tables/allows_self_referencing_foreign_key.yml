have: {messages: {columns: {conversation_id: bigint, message_id: bigint, parent: bigint}}}
fresh: [messages]
keys: [[messages, [conversation_id, parent], messages, [conversation_id, message_id]]]
steps:
  - [CITUS_TABLE_DISTRIBUTE, [messages, conversation_id, members]]
