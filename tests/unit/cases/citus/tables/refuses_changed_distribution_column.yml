want: {members: {column: user_id}}
refused:
  - - CITUS_DISTRIBUTION_COLUMN_MISMATCH
    - [members, conversation_id, user_id]
    - 'SELECT alter_distributed_table(''public.members'', distribution_column := ''user_id'')'
