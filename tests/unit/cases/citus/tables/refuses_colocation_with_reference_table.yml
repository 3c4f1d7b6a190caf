want: {unread: {colocate_with: countries}}
refused:
  - [CITUS_COLOCATION_TARGET_NOT_DISTRIBUTED, citus_tables.unread.colocate_with, countries, reference]
