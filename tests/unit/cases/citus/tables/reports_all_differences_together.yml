want: {countries: {type: local}, members: {column: user_id}}
have: {messages: {colocation: 9}}
refused:
  - [CITUS_TABLE_TYPE_MISMATCH, [countries, reference, local], SELECT undistribute_table('public.countries')]
  - - CITUS_DISTRIBUTION_COLUMN_MISMATCH
    - [members, conversation_id, user_id]
    - 'SELECT alter_distributed_table(''public.members'', distribution_column := ''user_id'')'
  - - CITUS_TABLE_NOT_COLOCATED
    - messages
    - members
    - 'SELECT alter_distributed_table(''public.messages'', colocate_with := ''public.members'')'
