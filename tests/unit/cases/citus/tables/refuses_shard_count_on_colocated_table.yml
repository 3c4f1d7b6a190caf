want: {unread: {colocate_with: public.users, shard_count: 8}}
refused:
  - [CITUS_SHARD_COUNT_INHERITED, citus_tables, unread, shard_count, public.users]
