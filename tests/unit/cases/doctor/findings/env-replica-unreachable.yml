fires:
  have:
    watch1:
      app:
        replicas:
          192.0.2.12:6379:
            connects: false
            error: timed out
  findings:
    - watch1 ENV_REPLICA_UNREACHABLE
  finding:
    message: ['192.0.2.12:6379']
    evidence: [timed out]
    fix: timeout -v 5 bash -c 'true </dev/tcp/$0/$1 && echo open' 192.0.2.12 6379
quiet:
  have:
    watch1:
      app:
        replicas:
          192.0.2.12:6379:
            connects: true
            login: accepted
            ms: 0.2
            role: slave
