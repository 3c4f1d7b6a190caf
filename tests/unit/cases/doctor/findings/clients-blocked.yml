fires:
  have:
    redis1:
      redis:
        info:
          blocked_clients: 3
        later:
          blocked_clients: 3
  findings:
    - redis1 CLIENTS_BLOCKED
  finding:
    evidence: [[blocked_clients, 3]]
    fix: redis-cli --askpass client list
quiet:
  have:
    redis1:
      redis:
        info:
          connected_clients: 30
        later:
          connected_clients: 30
