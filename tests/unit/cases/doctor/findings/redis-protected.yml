fires:
  have:
    redis2:
      redis:
        login: protected
        reply: DENIED Redis is running in protected mode
        responds: false
        endpoints:
          127.0.0.1 6379:
            login: protected
          192.0.2.12 6379:
            login: protected
        info: gone
        later: gone
        config: gone
  findings:
    - redis2 REDIS_PROTECTED
  finding:
    evidence: [DENIED Redis is running in protected mode]
    fix: ansible-playbook -i inventories/staging cistern.core.redis --limit redis1,redis2,redis3
quiet:
  have:
    redis2:
      redis:
        reply: PONG
