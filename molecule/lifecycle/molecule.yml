# The life cycle of a Sentinel deployment that was built by hand. There is no converge step: the first test file adopts the servers.
ansible:
  playbooks:
    prepare: prepare.yml
scenario:
  test_sequence: [destroy, create, prepare, side_effect ../shared/scenario_tests.yml, destroy]
