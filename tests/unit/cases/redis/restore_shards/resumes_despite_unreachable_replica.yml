have:
  is_write_blocked: true
  journal: {users: {}, snapshot: 6b0ac240, rollback_backup: 6b0ac111}
  nodes: {f4: {reachable: false, error: connection refused}}
steps:
  - [RESTORE_FETCH, 6b0ac240, 30, feed1]
  - [RESTORE_BLOCK_WRITES, 4, feed]
  - [RESTORE_FLUSH]
  - [RESTORE_SEND_KEYS, [1, 2], feed1]
  - [RESTORE_SEND_KEYS, [2, 2], feed1]
  - [RESTORE_VERIFY]
  - [RESTORE_ALLOW_WRITES]
