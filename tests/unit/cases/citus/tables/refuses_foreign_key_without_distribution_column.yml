want: {devices: {column: user_id, colocate_with: users}}
have: {devices: {columns: {user_id: bigint, owner: bigint}}}
fresh: [devices]
keys: [[devices, [owner], users, [user_id]]]
refused:
  - [CITUS_FK_LACKS_DISTRIBUTION_COLUMN, devices, users, devices_users_fkey]
