# Added to hand_built.yml after the upgrade: the firewall, another deployment on the first machine, and a machine with only a Sentinel.
all:
  vars:
    redis_package_source: redis.io
    # The imitation has its own key.
    redis_apt_repository:
      fingerprints: ["{{ lookup('file', inventory_dir ~ '/../../lab/.state/packages-archive.fingerprint') }}"]
    cistern_firewall: true
    # The lab network includes the controller.
    firewall_allow: ["{{ lab_subnet }}"]
redis:
  children:
    other:
      vars:
        redis_deployment: other
        redis_instance: other
        redis_port: 6399
        redis_password: throw-away-of-the-other-instance
        redis_tune_kernel: false
        redis_oom_score_adjust: 0
        redis_group_config: {maxmemory: 32mb}
      hosts:
        other1: {ansible_host: 10.213.41.11}
redis_sentinel:
  hosts:
    life1:
    life2:
    life3:
    witness: {ansible_host: 10.213.41.14, redis_sentinel_deployments: [cache]}
