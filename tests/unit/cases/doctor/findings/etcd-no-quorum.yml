fires:
  have:
    db1: &view {etcd: {members: {db1: gone, db2: gone, db3: gone}}}
    db2: *view
    db3: *view
  findings: [db1 ETCD_NO_QUORUM]
  finding:
    evidence: [[db1, active, db2, db3], docs/citus/etcd.md]
    fix: journalctl --unit cistern-etcd.service --lines 30
quiet:
  have:
    # Only this member is cut off.
    db1: {etcd: {members: {db1: gone, db2: gone, db3: gone}}}
