fires:
  have:
    redis2:
      sentinel:
        login: not needed
        reply: ERR AUTH <password> called without any password configured
  findings:
    - redis2 SENTINEL_AUTH_DISABLED
  finding:
    evidence: [ERR AUTH <password> called without any password configured]
    fix: ansible-playbook -i inventories/staging cistern.core.redis --limit redis1,redis2,redis3
quiet:
  have:
    redis2:
      sentinel:
        login: accepted
