want: {messages_1: {column: conversation_id, colocate_with: conversation}}
have: {messages_1: {partition_of: public.messages}}
refused:
  - [CITUS_TABLE_IS_PARTITION, [messages_1, messages]]
