fires:
  have:
    watch1: {proxy: [{code: REDIS_PROXY_OUTDATED, problem: the proxy has a problem, severity: warning}]}
  findings: [watch1 REDIS_PROXY_OUTDATED]
quiet:
  have:
    watch1: {proxy: []}
