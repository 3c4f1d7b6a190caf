fires:
  have:
    redis1:
      redis:
        drift:
          - maxmemory
          - timeout
  findings:
    - redis1 REDIS_DRIFT
  finding:
    message: [redis.conf]
    evidence: [[maxmemory, timeout]]
    fix: ansible-playbook -i inventories/staging cistern.core.site --check --diff --limit redis1
quiet:
  have:
    redis1:
      redis:
        drift: []
