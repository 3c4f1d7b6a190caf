fires:
  have:
    db1: {citus: {member: {group: null, etcd_error: timed out}}}
    db2: {citus: {member: {group: null, etcd_error: timed out}}}
  findings: [db1 CITUS_ETCD_UNAVAILABLE, db2 CITUS_ETCD_UNAVAILABLE]
  finding:
    evidence: [timed out]
    fix: journalctl --unit patroni@17-citus.service --lines 30
quiet:
  have:
    db1: {citus: {member: {etcd_error: ''}}}
