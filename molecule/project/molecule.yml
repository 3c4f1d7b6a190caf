# The built collection, used from a separate project with Ansible's default configuration. The tests create that project.
scenario:
  test_sequence: [destroy, create, prepare, side_effect ../shared/scenario_tests.yml, destroy]
