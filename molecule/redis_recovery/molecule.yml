# Redis recovery: operations with a dead machine and its replacement in each replicated mode; following an external primary, and promotion.
scenario:
  test_sequence: [destroy, create, prepare, converge, side_effect ../shared/scenario_tests.yml, destroy]
