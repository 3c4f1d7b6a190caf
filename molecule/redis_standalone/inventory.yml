# Three machines: a standalone server on each, a second instance on one, and a primary with a replica on another.
all:
  vars:
    lab_network: standalone
    lab_subnet: 10.213.6.0/24
    redis_password: throw-away of molecule
  children:
    # Has the cache policy of the shipped inventories.
    chat_cache:
      children:
        feed:
    redis:
      children:
        cache:
          vars:
            redis_deployment: cache
          hosts:
            debian12: {ansible_host: 10.213.6.11, lab_suite: bookworm}
            debian13: {ansible_host: 10.213.6.12, lab_suite: trixie}
            # Debian 12 with the os-release file of Ubuntu 24.04. Both ship Redis 7.0.15.
            ubuntu-facts: {ansible_host: 10.213.6.13, lab_suite: bookworm, lab_os_release: ubuntu-24.04}
        sessions:
          vars:
            redis_deployment: sessions
            redis_instance: sessions
            redis_port: 6380
            redis_group_config: {maxmemory-policy: noeviction, appendonly: true}
          hosts:
            debian12-sessions: {ansible_host: 10.213.6.11, lab_suite: bookworm}
        feed:
          vars:
            ansible_host: 10.213.6.12
            lab_suite: trixie
            redis_deployment: feed
            redis_mode: replication
            redis_initial_primary: feed2
            redis_users:
              - {name: chat, cache: true, password: throw-away of the chat}
              - {name: cart, rules: '~cart:* &cart:* +@read +@write +@connection -@dangerous -@scripting', password: 'throw-away of the $cart'}
          hosts:
            feed1: {redis_instance: feed1, redis_port: 6381}
            feed2: {redis_instance: feed2, redis_port: 6382}
