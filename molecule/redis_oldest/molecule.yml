# Redis 6.0 with Sentinel on Debian 11: faults, changes and operations, and a run from a Debian 13 controller.
# Shared settings are in .config/molecule/config.yml.
scenario:
  # The last test changes the passwords and verifies idempotence itself, so there is no final dry run.
  test_sequence: [destroy, create, prepare, converge, verify, side_effect ../shared/scenario_tests.yml, destroy]
