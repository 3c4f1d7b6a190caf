fresh: [users, unread]
keys: [[countries, [code], users, [user_id]]]
refused:
  - [CITUS_FK_TO_DISTRIBUTED, countries, users, countries_users_fkey, reference]
