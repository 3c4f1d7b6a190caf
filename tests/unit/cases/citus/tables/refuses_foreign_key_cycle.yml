fresh: [conversations, messages]
keys: [[conversations, [conversation_id], messages, [conversation_id]]]
refused:
  - [CITUS_FK_CYCLE, 'messages, conversations']
