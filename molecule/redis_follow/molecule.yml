# A new Sentinel deployment follows a hand-built server over TLS, and is promoted. The test provisions both.
scenario:
  test_sequence: [destroy, create, prepare, side_effect ../shared/scenario_tests.yml, destroy]
