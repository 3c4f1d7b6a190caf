have: {messages: {unique: [[message_id], [conversation_id, message_id], [message_id]]}}
fresh: [messages]
refused:
  - [CITUS_KEY_LACKS_DISTRIBUTION_COLUMN, messages_pkey, messages, message_id, 'conversation_id, message_id']
  - [CITUS_KEY_LACKS_DISTRIBUTION_COLUMN, messages_pkey, messages, message_id, 'conversation_id, message_id']
