# `make setup-test` on a machine with Docker's packages and an APT mirror list.
scenario:
  test_sequence: [destroy, create, prepare, side_effect ../shared/scenario_tests.yml, destroy]
