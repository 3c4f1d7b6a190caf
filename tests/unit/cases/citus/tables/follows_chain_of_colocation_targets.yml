want: {devices: {column: user_id, colocate_with: unread}}
have: {devices: {columns: {user_id: bigint}}}
fresh: [devices]
steps:
  - [CITUS_TABLE_DISTRIBUTE, [devices, user_id, users]]
