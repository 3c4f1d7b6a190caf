# Redis Cluster: crashes, switchover, backup and restore, scaling, password rotation and the firewall.
# See .config/molecule/config.yml for the shared settings.
scenario:
  # test_rotation.py leaves a new password behind, and runs the check for drift with it.
  test_sequence: [destroy, create, prepare, converge, idempotence, verify, side_effect ../shared/scenario_tests.yml, destroy]
