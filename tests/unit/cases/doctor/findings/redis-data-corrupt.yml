fires:
  have:
    redis2:
      redis:
        unit: {active: activating, sub: auto-restart, pid: 0}
        responds: false
        info: gone
        later: gone
        corruption: {error: Wrong RDB checksum, format: rdb, file: /var/lib/redis/dump.rdb, entries: [/var/lib/redis/dump.rdb]}
  findings:
    - redis2 REDIS_DATA_CORRUPT
  finding:
    severity: warning
    message: [/var/lib/redis/dump.rdb]
    fix: >-
      systemctl stop redis-server.service && kept=$(runuser -u redis -- mktemp -d /var/lib/redis/cistern-kept-corrupt-XXXXXX)
      && runuser -u redis -- mv /var/lib/redis/dump.rdb "$kept" && systemctl start redis-server.service
quiet:
  have:
    redis2:
      redis:
        unit: {active: activating, sub: auto-restart, pid: 0}
        responds: false
        info: gone
        later: gone
        corruption: null
  findings:
    - redis2 REDIS_FAILED
