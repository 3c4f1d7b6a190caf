fires:
  have:
    redis2:
      redis:
        file:
          mode: '0644'
  findings:
    - redis2 redis-conf-open
  finding:
    message: [/etc/redis/redis.conf]
    evidence: ['0644']
    fix: chmod o= /etc/redis/redis.conf
quiet:
  have:
    redis2:
      redis:
        file:
          mode: '0660'
