# Sentinel with TLS: switchover, restore, rolling restarts, failover, adding and removing a host, password rotation.
scenario:
  test_sequence: [destroy, create, prepare, converge, idempotence, verify, side_effect ../shared/scenario_tests.yml, side_effect, destroy]
