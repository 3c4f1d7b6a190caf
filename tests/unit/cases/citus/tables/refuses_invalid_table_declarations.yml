want:
  a: {kind: x, column: y}
  b: {type: spread}
  c: {type: reference, column: x}
  d: {column: x, shard_count: many}
  e: {column: x, shard_count: 0}
  f: {}
  public.users: {column: user_id}
refused:
  - [VAR_UNKNOWN_KEY, citus_tables, a, kind]
  - [VAR_INVALID_CHOICE, citus_tables, b, spread, distributed, reference, local]
  - [CITUS_TABLE_OPTION_NOT_APPLICABLE, citus_tables, c, reference, column]
  - [CITUS_SHARD_COUNT_INVALID, citus_tables, d, shard_count, many]
  - [CITUS_SHARD_COUNT_INVALID, citus_tables, e, shard_count, 0]
  - [CITUS_DISTRIBUTION_COLUMN_REQUIRED, citus_tables, f]
  - [CITUS_TABLE_DUPLICATE, citus_tables, public.users]
