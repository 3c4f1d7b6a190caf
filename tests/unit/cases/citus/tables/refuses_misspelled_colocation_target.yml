want: {unread: {colocate_with: userss}}
refused:
  - [CITUS_COLOCATION_TARGET_UNKNOWN, citus_tables.unread.colocate_with, userss, users]
