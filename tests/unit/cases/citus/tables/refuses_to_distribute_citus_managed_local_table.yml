have: {users: {is_managed_local: true}}
fresh: [users, unread]
refused:
  - [CITUS_TABLE_IS_MANAGED_LOCAL, users, 'SELECT undistribute_table(''public.users'', cascade_via_foreign_keys := true)']
