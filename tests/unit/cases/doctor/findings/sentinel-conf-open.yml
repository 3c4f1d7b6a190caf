fires:
  have:
    redis2:
      sentinel:
        file:
          mode: '0644'
  findings:
    - redis2 sentinel-conf-open
  finding:
    message: [/etc/redis/sentinel.conf]
    evidence: ['0644']
    fix: chmod o= /etc/redis/sentinel.conf
quiet:
  have:
    redis2:
      sentinel:
        file:
          mode: '0660'
