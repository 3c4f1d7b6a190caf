# Valkey on Debian 13 in standalone, Sentinel and Cluster mode, with TLS, ACL users, backups and monitoring.
# Shared settings are in .config/molecule/config.yml.
ansible:
  executor:
    args:
      ansible_playbook:
        - --inventory=${MOLECULE_SCENARIO_DIRECTORY}/inventory.yml
        - --extra-vars=cistern_confirm=cache   # accepts REDIS_TLS_REPLICATION_BUG; the tests' own runs do not get it
scenario:
  # The last test uninstalls the deployments, so an earlier test replaces the final dry run.
  test_sequence: [destroy, create, prepare, converge, verify, side_effect ../shared/scenario_tests.yml, destroy]
