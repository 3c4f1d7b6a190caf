fires:
  have:
    redis2:
      redis:
        unit: {active: activating, sub: auto-restart, pid: 0}
        responds: false
        info: gone
        later: gone
        blocked: {message: '[REDIS_START_BLOCKED] The primary redis1 has 0 keys.', waits_for: []}
  findings:
    - redis2 REDIS_START_BLOCKED
  finding:
    severity: warning
    evidence: [REDIS_START_BLOCKED]
    fix: ansible-playbook -i inventories/staging cistern.core.redis --check --limit redis1,redis2,redis3
quiet:
  have:
    redis2:
      redis:
        unit: {active: activating, sub: auto-restart, pid: 0}
        responds: false
        info: gone
        later: gone
        blocked: null
  findings:
    - redis2 REDIS_FAILED
