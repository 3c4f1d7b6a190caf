fires:
  have:
    db4: {citus: {member: {group: null, api_error: timed out}}}
  findings: [db4 CITUS_PATRONI_UNAVAILABLE]
  finding:
    evidence: [timed out]
    fix: journalctl --unit patroni@17-citus.service --lines 30
quiet:
  have:
    db3: {citus: {unit: {active: inactive}, member: {role: null, group: null, api_error: refused}}}
  findings: [db3 CITUS_STOPPED]
