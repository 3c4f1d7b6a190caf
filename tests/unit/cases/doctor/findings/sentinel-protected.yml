fires:
  have:
    redis2:
      sentinel:
        login: protected
        reply: DENIED Redis is running in protected mode
        responds: false
        endpoints:
          127.0.0.1 26379:
            login: protected
          192.0.2.12 26379:
            login: protected
        monitors:
          cache: gone
  findings:
    - redis2 SENTINEL_PROTECTED
  finding:
    evidence: [DENIED Redis is running in protected mode]
    fix: ansible-playbook -i inventories/staging cistern.core.redis --limit redis1,redis2,redis3
quiet:
  have:
    redis2:
      sentinel:
        reply: PONG
