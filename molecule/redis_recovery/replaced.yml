# inventory.yml after the fourth machine has replaced the third.
all:
  vars:
    lab_network: recovery
    lab_subnet: 10.213.44.0/24
    lab_suite: bookworm
    redis_password: throw-away-1-of-molecule
    redis_sentinel_password: throw-away-2-of-molecule
  children:
    redis:
      children:
        cache:
          vars:
            redis_deployment: cache
            redis_mode: sentinel
            redis_backup: {repository: /srv/backup, password: throw-away-3-of-molecule, schedule: yearly, verify: yearly}
            cache_families: {profile: {key: 'profile:{id}', ttl: 3600}}
          hosts:
            cache1: {ansible_host: 10.213.44.11}
            cache2: {ansible_host: 10.213.44.12}
            cache4: {ansible_host: 10.213.44.14}
        queue:
          vars:
            redis_deployment: queue
            redis_mode: replication
            redis_instance: queue
            redis_port: 6380
            redis_group_config: {appendonly: true, maxmemory-policy: allkeys-lru}
          hosts:
            queue1: {ansible_host: 10.213.44.11}
            queue2: {ansible_host: 10.213.44.12}
            queue4: {ansible_host: 10.213.44.14}
        feed:
          vars: {redis_deployment: feed, redis_mode: cluster, redis_instance: a, redis_port: 7001}
          hosts:
            feed1a: {ansible_host: 10.213.44.11}
            feed2a: {ansible_host: 10.213.44.12}
            feed4a: {ansible_host: 10.213.44.14}
            feed1b: {ansible_host: 10.213.44.11, redis_instance: b, redis_port: 7002}
            feed2b: {ansible_host: 10.213.44.12, redis_instance: b, redis_port: 7002}
            feed4b: {ansible_host: 10.213.44.14, redis_instance: b, redis_port: 7002}
    redis_sentinel:
      hosts:
        cache1:
        cache2:
        cache4:
