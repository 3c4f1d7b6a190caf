want: {messages: {column: conversation}}
fresh: [messages]
refused:
  - [CITUS_COLUMN_NOT_FOUND, messages, conversation, 'conversation_id, message_id']
