# HAProxy in front of Sentinel with mTLS, and of plain replication: failovers, a stale primary, rotation, removal.
scenario:
  test_sequence: [destroy, create, prepare, converge, side_effect ../shared/scenario_tests.yml, destroy]
