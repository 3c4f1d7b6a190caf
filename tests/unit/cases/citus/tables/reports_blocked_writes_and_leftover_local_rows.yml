have: {messages: {bytes: 44040192}, conversations: {bytes: 20480}}
fresh: [messages]
steps:
  - [CITUS_TABLE_DISTRIBUTE, [messages, conversation_id, members]]
notes:
  - [CITUS_DISTRIBUTION_BLOCKS_WRITES, messages, 42 MB]
  - [CITUS_LEFTOVER_LOCAL_ROWS, conversations, 20 kB, SELECT truncate_local_data_after_distributing_table('public.conversations')]
