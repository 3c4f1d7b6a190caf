fires:
  have:
    redis2:
      sentinel:
        login: refused
        reply: WRONGPASS invalid username-password pair or user is disabled.
        responds: false
        endpoints:
          127.0.0.1 26379:
            login: refused
          192.0.2.12 26379:
            login: refused
        monitors:
          cache: gone
        file:
          has_password: false
  findings:
    - redis2 SENTINEL_PASSWORD_REFUSED
  finding:
    message: [redis_sentinel_password]
    evidence: [WRONGPASS invalid username-password pair or user is disabled., /etc/redis/sentinel.conf]
    fix: ansible-playbook -i inventories/staging cistern.core.redis --limit redis1,redis2,redis3
# The Sentinel accepts the password. A different password in its file is configuration drift.
quiet:
  have:
    redis2:
      sentinel:
        file:
          has_password: false
