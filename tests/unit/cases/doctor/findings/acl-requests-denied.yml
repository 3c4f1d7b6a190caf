fires:
  have:
    redis1:
      redis:
        denied:
          - {user: cart, reason: command, target: flushall, count: 2, address: 192.0.2.14}
          - {user: cart, reason: tls-cert, target: AUTH, count: 5, address: 192.0.2.14}
  findings: [redis1 ACL_REQUESTS_DENIED]
  finding:
    evidence: [[5, cart, tls-cert, 2, flushall, cart, 192.0.2.14, command]]
    fix: redis-cli --askpass acl log
# Servers and Cistern itself cause these failed logins.
quiet:
  have:
    redis1:
      redis:
        denied:
          - {user: redis2, reason: tls-cert, target: AUTH, count: 1}
          - {user: programs of redis1, reason: tls-cert, target: AUTH, count: 1}
          - {user: default, reason: auth, target: AUTH, count: 1}
          - {user: cistern-admin, reason: auth, target: AUTH, count: 1}
