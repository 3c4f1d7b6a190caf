fires:
  have:
    db1: &view {etcd: {members: {old: {}}}}
    db2: *view
    db3: *view
  findings: [db1 ETCD_MEMBER_UNKNOWN]
  finding:
    message: [old]
    evidence: [cistern_confirm=old]
    fix: ansible-playbook -i inventories/staging cistern.core.citus --check
quiet:
  have:
    db1: {etcd: {members: {db1: {alarms: []}}}}
