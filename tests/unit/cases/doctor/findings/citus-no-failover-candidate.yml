fires:
  have:
    db1: {citus: {member: {group: {candidates: []}}}}
  findings: [db2 citus-no-failover-candidate]
  finding:
    message: [0]
quiet:
  have:
    db1: {citus: {member: {group: {candidates: [db1]}}}}
