fires:
  have:
    watch1: {proxy: [{code: REDIS_PROXY_NO_REPLICA, problem: the proxy has a problem, severity: warning}]}
  findings: [watch1 REDIS_PROXY_NO_REPLICA]
quiet:
  have:
    watch1: {proxy: []}
