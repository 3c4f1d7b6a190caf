fires:
  have:
    watch1: {proxy: [{code: REDIS_PROXY_NO_REPLICA, problem: the proxy has a problem, severity: warning}]}
  findings: [watch1 REDIS_PROXY_NO_REPLICA]
  finding:
    fix: ansible-playbook -i inventories/staging cistern.core.redis_proxy --limit watch1
quiet:
  have:
    watch1: {proxy: []}
