fires:
  have:
    db1: &view {etcd: {members: {db1: {alarms: [NOSPACE]}}}}
    db2: *view
    db3: *view
  findings: [db1 ETCD_NO_SPACE]
  finding:
    message: [db1, NOSPACE]
    evidence: [[compact, defrag, disarm]]
    fix: journalctl --unit cistern-etcd.service --lines 30
quiet:
  have:
    db1: {etcd: {members: {db1: {alarms: []}}}}
