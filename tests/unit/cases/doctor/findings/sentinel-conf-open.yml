fires:
  have:
    redis2:
      sentinel:
        file:
          mode: '0644'
  findings:
    - redis2 SENTINEL_CONF_OPEN
  finding:
    message: [/etc/redis/sentinel.conf]
    evidence: ['0644']
    fix: ansible-playbook -i inventories/staging cistern.core.redis --limit redis1,redis2,redis3
quiet:
  have:
    redis2:
      sentinel:
        file:
          mode: '0660'
