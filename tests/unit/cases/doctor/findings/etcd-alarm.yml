fires:
  have:
    db1: &view {etcd: {members: {db1: {alarms: [CORRUPT]}}}}
    db2: *view
    db3: *view
  findings: [db1 ETCD_ALARM]
  finding:
    message: [CORRUPT]
    fix: journalctl --unit cistern-etcd.service --lines 30
quiet:
  have:
    db1: {etcd: {members: {db1: {alarms: []}}}}
