have: {countries: {unique: [[code], [name]]}}
fresh: [countries, users, unread]
steps:
  - [CITUS_TABLE_MAKE_REFERENCE, countries]
  - [CITUS_TABLE_DISTRIBUTE, [users, user_id, 8]]
  - [CITUS_TABLE_DISTRIBUTE, [unread, user_id, users]]
