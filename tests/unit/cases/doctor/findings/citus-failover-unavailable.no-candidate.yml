fires:
  have:
    db1: {citus: {member: {group: {candidates: []}}}}
  findings: [db2 CITUS_FAILOVER_UNAVAILABLE]
  finding:
    message: [0]
quiet:
  have:
    db1: {citus: {member: {group: {candidates: [db1]}}}}
