fires:
  have:
    watch1: {proxy: [{code: REDIS_PROXY_DOWN, problem: the proxy has a problem, severity: critical}]}
  findings: [watch1 REDIS_PROXY_DOWN]
quiet:
  have:
    watch1: {proxy: []}
