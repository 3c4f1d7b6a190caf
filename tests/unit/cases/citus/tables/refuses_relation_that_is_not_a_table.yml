have: {unread: {kind: other}}
fresh: [unread]
refused:
  - [CITUS_RELATION_NOT_TABLE, unread]
