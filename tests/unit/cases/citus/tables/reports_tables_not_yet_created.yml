want: {reactions: {column: conversation_id, colocate_with: conversation}, devices: {column: user_id}}
steps: []
notes:
  - [CITUS_TABLE_MISSING, 'reactions, devices']
