have: {unread: {is_table: false}}
fresh: [unread]
refused:
  - [CITUS_RELATION_NOT_TABLE, unread]
