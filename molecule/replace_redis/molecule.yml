# Redis with a dead machine: every operation, and the replacement at the same and at a new address.
scenario:
  test_sequence: [destroy, create, prepare, converge, side_effect ../shared/scenario_tests.yml, destroy]
