want:
  App.Message: {column: it's}
  members: null
have:
  App.Message:
    {quoted: '"App"."Message"', type: distributed, column: senderId, colocation: 9, shards: 4, columns: {senderId: bigint}}
refused:
  - - CITUS_DISTRIBUTION_COLUMN_MISMATCH
    - [App.Message, senderId, it's]
    - 'SELECT alter_distributed_table(''"App"."Message"'', distribution_column := ''it''''s'')'
