# Valkey on Debian 13 in standalone, Sentinel and Cluster mode, with TLS, ACL users, backups and monitoring.
# Shared settings are in .config/molecule/config.yml.
scenario:
  # The last test uninstalls the deployments, so an earlier test replaces the final dry run.
  test_sequence: [destroy, create, prepare, converge, verify, side_effect ../shared/scenario_tests.yml, destroy]
