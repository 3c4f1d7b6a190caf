fires:
  have:
    redis1:
      redis:
        info:
          rejected_connections: 4
        later:
          rejected_connections: 4
  findings:
    - redis1 CLIENTS_REJECTED
  finding:
    evidence: [[connected_clients, 20], [maxclients, 10000], [rejected_connections, 4]]
    fix: redis-cli --askpass client list
quiet:
  have:
    redis1:
      redis:
        info:
          connected_clients: 100
        later:
          connected_clients: 100
