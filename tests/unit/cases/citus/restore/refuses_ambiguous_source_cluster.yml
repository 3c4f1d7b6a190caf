want:
  nodes:
    db1: gone
    new1: {address: 192.0.2.11, port: 5432, is_coordinator: true, stanza: new1}
have:
  points: {night: {at: 1795899600, cluster: test1, nodes: {"0": [test1, 1, 0/9000000, []], "1": [test2, 1, 0/9000000, []], "2": [test3, 1, 0/9000000, []]}}}
  backups: &all {test1: &one {test: {at: 1795896000, lsn: 0/9000000, timeline: 1, bytes: 9}}, test2: *one, test3: *one}
refused: [[RESTORE_SOURCE_AMBIGUOUS, citus_restore_source, db1, test1, citus_restore_to]]
