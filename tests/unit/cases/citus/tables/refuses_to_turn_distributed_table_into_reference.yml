want: {unread: {type: reference, column: null, colocate_with: null}}
refused:
  - [CITUS_TABLE_TYPE_MISMATCH, [unread, user_id, reference], SELECT undistribute_table('public.unread')]
