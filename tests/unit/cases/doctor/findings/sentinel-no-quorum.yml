fires:
  have:
    redis2:
      sentinel:
        unit:
          active: inactive
          sub: dead
          pid: 0
        endpoints:
          127.0.0.1 26379:
            connects: false
            why: Connection refused
            login: gone
          192.0.2.12 26379:
            connects: false
            why: Connection refused
            login: gone
        answers: false
        login: ''
        why: Connection refused
        sockets: []
        monitors:
          cache: gone
    redis3:
      sentinel:
        unit:
          active: inactive
          sub: dead
          pid: 0
        endpoints:
          127.0.0.1 26379:
            connects: false
            why: Connection refused
            login: gone
          192.0.2.13 26379:
            connects: false
            why: Connection refused
            login: gone
        answers: false
        login: ''
        why: Connection refused
        sockets: []
        monitors:
          cache: gone
    redis1:
      sentinel:
        monitors:
          cache:
            ckquorum: false
            ckquorum_says: NOQUORUM 1 usable Sentinels.
            sentinels:
              192.0.2.12 26379:
                - sentinel
                - s_down
              192.0.2.13 26379:
                - sentinel
                - s_down
  findings:
    - redis1 sentinel-no-quorum
    - redis2 sentinel-stopped
    - redis3 sentinel-stopped
  finding:
    message: [cache]
    evidence: [[1, 3], 2, NOQUORUM 1 usable Sentinels.]
    fix: ansible-playbook -i inventories/staging playbooks/redis.yml --tags redis_sentinel
quiet:
  have:
    redis2:
      sentinel:
        unit:
          active: inactive
          sub: dead
          pid: 0
        endpoints:
          127.0.0.1 26379:
            connects: false
            why: Connection refused
            login: gone
          192.0.2.12 26379:
            connects: false
            why: Connection refused
            login: gone
        answers: false
        login: ''
        why: Connection refused
        sockets: []
        monitors:
          cache: gone
  findings:
    - redis2 sentinel-stopped
