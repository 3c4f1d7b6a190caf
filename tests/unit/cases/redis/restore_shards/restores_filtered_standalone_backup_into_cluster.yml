want: {backup: {id: 3810fb4c, keys: 7, parts: gone, missing_slots: gone}, exclude_patterns: [session:.*]}
steps:
  - [RESTORE_FETCH, 3810fb4c, 7, feed1]
  - [RESTORE_BLOCK_WRITES, 4, feed]
  - [RESTORE_SAVE_CURRENT_DATA]
  - [RESTORE_FLUSH]
  - [RESTORE_SEND_KEYS, feed1]
  - [RESTORE_VERIFY]
  - [RESTORE_ALLOW_WRITES]
