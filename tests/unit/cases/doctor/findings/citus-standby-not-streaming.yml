fires:
  have:
    db3: {citus: {member: {group: {streaming: [], candidates: []}}}}
  findings: [db3 CITUS_STANDBY_NOT_STREAMING, db4 CITUS_FAILOVER_UNAVAILABLE]
  finding:
    message: [db3, 1]
    fix: journalctl --unit patroni@17-citus.service --lines 30
quiet:
  have:
    db3: gone
