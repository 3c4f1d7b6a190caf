have: {messages: {colocation: 9}}
refused:
  - - CITUS_TABLE_NOT_COLOCATED
    - messages
    - members
    - 'SELECT alter_distributed_table(''public.messages'', colocate_with := ''public.members'')'
