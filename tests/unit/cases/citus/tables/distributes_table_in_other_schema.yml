want: {audit.log: {column: user_id, colocate_with: public.users}}
have: {audit.log: {columns: {user_id: bigint}}}
fresh: [audit.log]
steps:
  - [CITUS_TABLE_DISTRIBUTE, [audit.log, user_id, users]]
