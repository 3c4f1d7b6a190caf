# Redis Cluster: live changes, switchover, backup and restore, scaling, password rotation and the firewall.
# See .config/molecule/config.yml for the shared settings.
scenario:
  test_sequence: [destroy, create, prepare, converge, idempotence, verify, side_effect ../shared/scenario_tests.yml, side_effect, destroy]
