fires:
  have:
    db3: {citus: {member: {group: {streaming: [], candidates: []}}}}
  findings: [db3 citus-standby-not-streaming, db4 citus-no-failover-candidate]
  finding:
    message: [db3, 1]
    fix: journalctl --unit patroni@17-citus.service --lines 30
quiet:
  have:
    db3: gone
