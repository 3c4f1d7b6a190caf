have: {unread: {colocation: 9}}
refused:
  - - CITUS_TABLE_NOT_COLOCATED
    - unread
    - users
    - 'SELECT alter_distributed_table(''public.unread'', colocate_with := ''public.users'')'
