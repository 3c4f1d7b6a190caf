common:
  citus_tables:
    a: distributed
    b: {column: id, shard_cuont: 8}
    c: {type: distribted, column: id}
    d: {type: reference, column: id, shard_count: 8}
    e: {type: local, colocate_with: b}
    f: {colocate_with: b}
    g: {column: [id]}
    h: {column: id, shard_count: 0}
    i: {column: id, shard_count: true}
    j: {column: id, shard_count: '8'}
    k: {column: id, colocate_with: [b]}
    l: {column: id, colocate_with: b, shard_count: 8}
    public.b: {column: id}
hosts: {c: }
errors:
  - [VAR_WRONG_TYPE, citus_tables, a, distributed, '[c]']
  - [VAR_UNKNOWN_KEY, citus_tables, b, shard_cuont, shard_count, '[c]']
  - [VAR_INVALID_CHOICE, citus_tables, c, distribted, distributed, reference, local, '[c]']
  - [CITUS_TABLE_OPTION_NOT_APPLICABLE, citus_tables, d, reference, column, '[c]']
  - [CITUS_TABLE_OPTION_NOT_APPLICABLE, citus_tables, d, reference, shard_count, '[c]']
  - [CITUS_TABLE_OPTION_NOT_APPLICABLE, citus_tables, e, local, colocate_with, '[c]']
  - [CITUS_DISTRIBUTION_COLUMN_REQUIRED, citus_tables, f, '[c]']
  - [CITUS_DISTRIBUTION_COLUMN_REQUIRED, citus_tables, g, '[c]']
  - [CITUS_SHARD_COUNT_INVALID, citus_tables, h, shard_count, 0, '[c]']
  - [CITUS_SHARD_COUNT_INVALID, citus_tables, i, shard_count, 'True', '[c]']
  - [CITUS_SHARD_COUNT_INVALID, citus_tables, j, shard_count, 8, '[c]']
  - [VAR_WRONG_TYPE, citus_tables, k, colocate_with, '[''b'']', '[c]']
  - [CITUS_SHARD_COUNT_INHERITED, citus_tables, l, shard_count, b, '[c]']
  - [CITUS_TABLE_DUPLICATE, citus_tables, public.b, '[c]']
