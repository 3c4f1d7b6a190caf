fires:
  want:
    deployments:
      cache:
        sentinels:
          - host: redis1
            address: 192.0.2.11
            port: 26379
            endpoint: 192.0.2.11 26379
          - host: redis2
            address: 192.0.2.12
            port: 26379
            endpoint: 192.0.2.12 26379
  have:
    redis3:
      sentinel: gone
    redis1:
      sentinel:
        monitors:
          cache:
            sentinels:
              192.0.2.13 26379: gone
    redis2:
      sentinel:
        monitors:
          cache:
            sentinels:
              192.0.2.13 26379: gone
    watch1:
      app:
        sentinels:
          192.0.2.13:26379: gone
  findings:
    - redis1 sentinel-too-few
  finding:
    message: [cache, 2]
    fix: ansible-playbook -i inventories/staging playbooks/redis.yml
quiet:
  have:
    redis1:
      sentinel:
        monitors:
          cache:
            ckquorum_says: OK
