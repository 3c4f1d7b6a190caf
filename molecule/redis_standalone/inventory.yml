# Five deployments on three machines. A fourth machine stores the backups and the source data for cache warming.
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
        media:
    redis:
      children:
        cache:
          vars:
            redis_deployment: cache
          hosts:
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
        # Redis 7.0 and restic 0.14.
        orders:
          vars:
            redis_deployment: orders
            redis_password: &special_characters 'throw-away#1\of$molecule{für}`dich`'
            # Start each transfer immediately.
            redis_group_config: {repl-diskless-sync-delay: 0}
            redis_backup:
              repository: sftp:vault@10.213.6.21:/srv/vault/orders
              password: 'throw-away#3\of$the{Depot}`für`'
              ssh_key: "{{ lookup('ansible.builtin.file', __lab_state ~ '/id_ed25519') }}"
              known_hosts: "{{ lookup('ansible.builtin.file', __lab_state ~ '/known_hosts') }}"
              # The tests start the jobs.
              schedule: yearly
              verify: yearly
          hosts:
            debian12: {ansible_host: 10.213.6.11, lab_suite: bookworm}
        # Redis 8.0 and restic 0.18.
        media:
          vars:
            redis_deployment: media
            redis_password: *special_characters
            redis_instance: media
            redis_port: 6380
            redis_group_config: {appendonly: true, maxmemory-policy: allkeys-lru, aof-timestamp-enabled: true, repl-diskless-sync-delay: 0}
            redis_backup:
              repository: s3:http://10.213.6.21:5000/cistern/media
              password: throw-away-4-of-molecule
              environment: {AWS_ACCESS_KEY_ID: molecule, AWS_SECRET_ACCESS_KEY: throw-away-5-of-molecule}
              schedule: '*-*-* 03:15'
              keep: {last: 3}
          hosts:
            media1: {ansible_host: 10.213.6.12, lab_suite: trixie}
        feed:
          vars:
            ansible_host: 10.213.6.11
            lab_suite: bookworm
            redis_password: *special_characters
            redis_deployment: feed
            redis_mode: replication
            redis_initial_primary: feed2
            redis_users:
              - {name: chat, cache: true, password: throw-away of the chat}
              - {name: cart, rules: '~cart:* &cart:* +@read +@write +@connection -@dangerous -@scripting', password: 'throw-away of the $cart'}
          hosts:
            feed1: {redis_instance: feed1, redis_port: 6381}
            feed2: {redis_instance: feed2, redis_port: 6382}
    redis_restore_test:
      hosts:
        media1:
    store:
      hosts:
        store1: {ansible_host: 10.213.6.21, lab_suite: trixie}
