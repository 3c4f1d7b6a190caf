# A machine that installs Redis from a custom APT repository, as with a mirror or an air-gapped network. It serves the repository itself;
# tests/support/redis_archive.py builds it in the layout of packages.redis.io.
all:
  vars:
    lab_network: packages
    lab_subnet: 10.213.41.0/24
    lab_suite: bookworm
  children:
    redis:
      vars:
        redis_password: throw-away of molecule
        redis_package_source: repository
        redis_apt_repository:
          uri: http://127.0.0.1:8099/archive
          suite: bookworm
          components: [main]
          key: "{{ inventory_dir }}/../../lab/.state/packages-archive.asc"
        redis_version: "8.0"
        redis_package_hold: true
      children:
        sessions:
          vars: {redis_deployment: sessions}
          hosts:
            pinned: {ansible_host: 10.213.41.10}
        # A second instance on the same machine: a package upgrade affects both.
        counters:
          vars:
            redis_deployment: counters
            redis_instance: counters
            redis_port: 6380
            # A directive and a command of the packaged module.
            redis_group_config: {appendonly: true, maxmemory-policy: allkeys-lru, tally-limit: 5}
            redis_users: [{name: reader, rules: "~* +ping +tally.get", password: throw-away-of-the-reader}]
            redis_backup: "{{ counters_backup | default({}) }}"
          hosts:
            pinned-counters: {ansible_host: 10.213.41.10}
    # The machines of hand_built.yml and joined.yml.
    spare:
      hosts:
        life1: {ansible_host: 10.213.41.11}
        life2: {ansible_host: 10.213.41.12}
        life3: {ansible_host: 10.213.41.13}
        witness: {ansible_host: 10.213.41.14}
