have: {sessions: {columns: {user_id: bigint}}}
fresh: [users, unread, sessions]
keys: [[sessions, [user_id], users, [user_id]]]
refused:
  - [CITUS_FK_TO_DISTRIBUTED, sessions, users, sessions_users_fkey, local]
