# A host that installs Redis from a custom APT repository, as with a mirror or an air-gapped network. The host serves the repository itself;
# tests/support/redis_archive.py builds it in the layout of packages.redis.io.
all:
  vars:
    lab_network: repository
    lab_subnet: 10.213.3.0/24
  children:
    redis:
      children:
        cache:
          vars:
            redis_deployment: cache
            redis_password: throw-away of molecule
            redis_package_source: repository
            redis_apt_repository:
              uri: http://127.0.0.1:8099/archive
              suite: bookworm
              components: [main]
              key: "{{ inventory_dir }}/../../lab/.state/repository-archive.asc"
            redis_version: "8.0"
            redis_package_hold: true
          hosts:
            pinned: {ansible_host: 10.213.3.11, lab_suite: bookworm}
            # A second instance on the same machine: a package upgrade affects both.
            pinned-second: {ansible_host: 10.213.3.11, lab_suite: bookworm, redis_instance: second, redis_port: 6380}
