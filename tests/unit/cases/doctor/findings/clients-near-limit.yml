fires:
  have:
    redis1:
      redis:
        later:
          connected_clients: 8500
  findings:
    - redis1 CLIENTS_NEAR_LIMIT
  finding:
    evidence: [[connected_clients, 8500], [maxclients, 10000], [rejected_connections, 0]]
    fix: redis-cli --askpass client list
quiet:
  have:
    redis1:
      redis:
        later:
          connected_clients: 7900
