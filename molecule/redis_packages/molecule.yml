# Redis packages: a mirror and an imitation of packages.redis.io, pins, holds and modules; adopting, upgrading and uninstalling a Sentinel deployment.
ansible:
  playbooks:
    prepare: prepare.yml
    converge: ../../playbooks/redis.yml
scenario:
  test_sequence: [destroy, create, prepare, converge, verify, side_effect ../shared/scenario_tests.yml, destroy]
