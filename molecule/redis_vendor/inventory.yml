# Standalone and Sentinel deployments with redis_package_source: redis.io, which tests/support/redis_archive.py imitates.
all:
  vars:
    lab_network: vendor
    lab_subnet: 10.213.51.0/24
    lab_suite: bookworm
    redis_package_source: redis.io
    # The imitation has its own key.
    redis_apt_repository:
      fingerprints: ["{{ lookup('file', inventory_dir ~ '/../../lab/.state/vendor-archive.fingerprint') }}"]
    redis_password: throw-away-of-molecule
    redis_sentinel_password: throw-away-of-the-sentinels
  children:
    redis:
      children:
        cache:
          vars:
            redis_deployment: cache
            redis_mode: sentinel
          hosts:
            vendor1: {ansible_host: 10.213.51.11}
            vendor2: {ansible_host: 10.213.51.12}
        counters:
          vars:
            redis_deployment: counters
            redis_instance: counters
            redis_port: 6380
            # A directive and a command of the packaged module.
            redis_group_config: {appendonly: true, tally-limit: 5}
            redis_users: [{name: reader, rules: "~* +ping +tally.get", password: throw-away-of-the-reader}]
            redis_backup:
              repository: /srv/backup
              password: throw-away-of-the-repository
              # A scheduled backup would interfere with the tests.
              schedule: yearly
              verify: yearly
          hosts:
            vendor1-counters: {ansible_host: 10.213.51.11}
    redis_sentinel:
      hosts:
        vendor1:
        vendor2:
        # A machine without a server.
        vendor3: {ansible_host: 10.213.51.13, redis_sentinel_deployments: [cache]}
    spare:
      hosts:
        # Serves the repository. The tests install a server here by hand and adopt it.
        existing: {ansible_host: 10.213.51.14}
