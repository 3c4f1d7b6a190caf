fires:
  have:
    db3: {citus: {member: {role: primary}}}
  findings: [db3 citus-multiple-primaries]
  finding:
    message: [1, db3, db4]
quiet:
  have:
    db3: {citus: {member: {role: standby}}}
