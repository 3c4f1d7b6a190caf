fires:
  have:
    watch1: {app: gone, proxy: [{code: REDIS_PROXY_DOWN, problem: the proxy has a problem, severity: critical}]}
  findings: [watch1 REDIS_PROXY_DOWN]
  finding:
    fix: ansible-playbook -i inventories/staging cistern.core.redis_proxy --limit watch1
quiet:
  have:
    watch1: {proxy: []}
