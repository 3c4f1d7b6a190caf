have: {journal: {users: {}}, is_write_blocked: true}
steps:
  - [RESTORE_FETCH, 6b0ac240, 30, feed1]
  - [RESTORE_BLOCK_WRITES, 4, feed]
  - [RESTORE_SAVE_CURRENT_DATA]
  - [RESTORE_FLUSH]
  - [RESTORE_SEND_KEYS, [1, 2], feed1]
  - [RESTORE_SEND_KEYS, [2, 2], feed1]
  - [RESTORE_VERIFY]
  - [RESTORE_ALLOW_WRITES]
