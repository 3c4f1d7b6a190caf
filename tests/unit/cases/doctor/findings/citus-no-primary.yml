fires:
  have:
    db3: {citus: {member: {group: {leader: ''}}}}
    db4: {citus: {member: {role: standby, group: {leader: ''}}}}
  findings: [db3 CITUS_NO_PRIMARY]
  finding:
    message: [1]
    fix: runuser --pty -u postgres -- patronictl -c /etc/patroni/17-citus.yml list
quiet:
  have:
    db4: gone
