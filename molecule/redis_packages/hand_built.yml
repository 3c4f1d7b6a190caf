# The deployment that build_by_hand.yml builds, as redis_adopt.yml describes it. The drill `lifecycle` uses these hosts too.
all:
  vars:
    lab_network: packages
    lab_subnet: 10.213.41.0/24
    lab_suite: bookworm
    redis_password: throw-away#1-of-molecule
    redis_sentinel_password: throw-away#2-of-the-Sentinels
  children:
    redis:
      children:
        cache:
          vars:
            redis_deployment: cache
            redis_mode: sentinel
            redis_tune_kernel: false
            redis_oom_score_adjust: 0
            redis_users:
              - {name: orders, rules: '~orders:* resetchannels -@all +get +set', password: throw-away#3-of-the-orders}
            redis_group_config:
              maxmemory: 128mb
              maxmemory-policy: noeviction
              repl-diskless-sync-delay: 0
              slowlog-max-len: 64
              # The server's defaults, which differ from Cistern's.
              client-output-buffer-limit: [normal 0 0 0, slave 268435456 67108864 60, pubsub 33554432 8388608 60]
              latency-monitor-threshold: 0
              min-replicas-max-lag: 10
              rdb-del-sync-files: false
              repl-backlog-size: 1mb
              replica-ignore-disk-write-errors: false
              save: [3600 1, 300 100, 60 10000]
              timeout: 0
          hosts:
            life1: {ansible_host: 10.213.41.11}
            life2: {ansible_host: 10.213.41.12}
            life3: {ansible_host: 10.213.41.13}
