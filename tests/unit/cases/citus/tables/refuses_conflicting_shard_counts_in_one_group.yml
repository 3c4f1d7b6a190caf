want: {messages: {shard_count: 8}}
refused:
  - [CITUS_SHARD_COUNT_CONFLICT, citus_tables, 'members, messages, conversations', shard_count, '[8, 16]']
