want: {unread: {type: local, column: null, colocate_with: null}}
refused:
  - [CITUS_TABLE_TYPE_MISMATCH, [unread, user_id, local], SELECT undistribute_table('public.unread')]
