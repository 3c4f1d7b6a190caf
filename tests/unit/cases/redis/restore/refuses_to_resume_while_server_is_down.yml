have:
  primary: null
  settled: false
  nodes: {r1: {answers: false, why: nothing answers}}
  settings: null
  journal: {snapshot: 3810fb4c, way_back: 4e00c3e7}
refused: [RESTORE_INSTANCE_UNREACHABLE, nothing answers]
