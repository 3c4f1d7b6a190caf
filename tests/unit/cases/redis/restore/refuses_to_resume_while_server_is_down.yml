have:
  primary: null
  settled: false
  nodes: {r1: {is_reachable: false, error: nothing answers}}
  settings: null
  journal: {snapshot: 3810fb4c, rollback_backup: 4e00c3e7}
refused: [RESTORE_INSTANCE_UNREACHABLE, nothing answers]
