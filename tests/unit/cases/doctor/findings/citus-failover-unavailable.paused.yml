fires:
  have:
    db3: {citus: {member: {group: {is_paused: true}}}}
  findings: [db4 CITUS_FAILOVER_UNAVAILABLE]
  finding:
    fix: runuser --pty -u postgres -- patronictl -c /etc/patroni/17-citus.yml resume --group 1
quiet:
  have:
    db3: {citus: {member: {group: {is_paused: false}}}}
