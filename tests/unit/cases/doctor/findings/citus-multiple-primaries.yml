fires:
  have:
    db3: {citus: {member: {role: primary}}}
  findings: [db3 CITUS_MULTIPLE_PRIMARIES]
  finding:
    message: [1, db3, db4]
quiet:
  have:
    db3: {citus: {member: {role: standby}}}
