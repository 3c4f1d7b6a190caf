fresh: [members]
keys: [[members, [user_id], users, [user_id]]]
refused:
  - [CITUS_FK_NOT_COLOCATED, members, users, members_users_fkey, colocate_with]
