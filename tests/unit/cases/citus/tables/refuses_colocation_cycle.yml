want: {users: {shard_count: null, colocate_with: unread}}
refused:
  - [CITUS_COLOCATION_CYCLE, citus_tables.unread.colocate_with, 'users, unread']
