fires:
  have:
    redis2:
      redis:
        login: refused
        reply: WRONGPASS invalid username-password pair or user is disabled.
        responds: false
        endpoints:
          127.0.0.1 6379:
            login: refused
          192.0.2.12 6379:
            login: refused
        info: gone
        later: gone
        config: gone
        file:
          has_password: true
  findings:
    - redis2 REDIS_PASSWORD_REFUSED
  finding:
    message: [redis_password]
    evidence: [WRONGPASS invalid username-password pair or user is disabled., /etc/redis/redis.conf]
    fix: ansible-playbook -i inventories/staging cistern.core.redis --limit redis1,redis2,redis3
# The server accepts the password. A different password in its file is configuration drift.
quiet:
  have:
    redis2:
      redis:
        file:
          has_password: false
