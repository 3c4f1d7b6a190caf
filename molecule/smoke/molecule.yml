# Sentinel and Citus on shared machines, for `make test`. The scenarios redis_sentinel and citus test them in depth.
ansible:
  playbooks:
    prepare: ../shared/citus.yml
scenario:
  # tests/scenarios/smoke tests idempotence, after a failover.
  test_sequence: [destroy, create, prepare, converge, verify, side_effect ../shared/scenario_tests.yml, destroy]
