fires:
  have:
    redis2:
      sentinel:
        file:
          problem:
            code: REDIS_CONFIG_REJECTED
            problem: Bad directive or wrong number of arguments >>> 'maxmemroy 256mb'
  findings:
    - redis2 SENTINEL_CONF_BROKEN
  finding:
    message: [/etc/redis/sentinel.conf]
    evidence: [Bad directive or wrong number of arguments >>> 'maxmemroy 256mb']
    fix: ansible-playbook -i inventories/staging cistern.core.redis --limit redis1,redis2,redis3
quiet:
  have:
    redis2:
      sentinel:
        file:
          exists: false
          mode: ''
        unit:
          load: not-found
  findings:
    - redis2 SENTINEL_MISSING
