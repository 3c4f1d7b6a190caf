# The whole platform: Prometheus, alerts, runbooks and the doctor on Sentinel and Citus, and the example application under load.
# Shared settings are in .config/molecule/config.yml.
ansible:
  playbooks:
    prepare: prepare.yml
    converge: converge.yml
scenario:
  # The last tests leave new passwords behind, so test_remove.py runs the check for drift.
  test_sequence: [destroy, create, prepare, converge, verify, side_effect ../shared/scenario_tests.yml, destroy]
