have: {unread: {type: single-shard}}
refused:
  - [CITUS_TABLE_TYPE_MISMATCH, [unread, single-shard, distributed], SELECT undistribute_table('public.unread')]
