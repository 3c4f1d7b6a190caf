fires:
  have:
    db4: {citus: {member: {group: null, api_error: timed out}}}
  findings: [db4 citus-patroni-unavailable]
  finding:
    evidence: [timed out]
    fix: journalctl --unit patroni@17-citus.service --lines 30
quiet:
  have:
    db3: {citus: {unit: {active: inactive}, member: {role: null, group: null, api_error: refused}}}
  findings: [db3 citus-stopped]
