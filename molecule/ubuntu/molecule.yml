# Ubuntu 26.04, or Debian testing with LAB_DEBIAN_TESTING=1: every role once, with the traits of a stock server.
scenario:
  # The tests add Citus to the inventory, and check the result themselves.
  test_sequence: [destroy, create, prepare, converge, verify, side_effect ../shared/scenario_tests.yml, destroy]
