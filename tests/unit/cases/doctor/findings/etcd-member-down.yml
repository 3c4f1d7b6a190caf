fires:
  have:
    db1: &view {etcd: {members: {db3: {is_healthy: false}}}}
    db2: *view
    db3: *view
  findings: [db3 ETCD_MEMBER_DOWN]
  finding:
    message: [db3]
    evidence: [[firewall, db3]]
    fix: journalctl --unit cistern-etcd.service --lines 30
quiet:
  have:
    db1: {etcd: {members: {db1: {alarms: []}}}}
