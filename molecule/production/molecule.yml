# inventories/production with the newest programs: the last release, an upgrade under writes, faults and restores. It needs real Citus.
ansible:
  playbooks:
    prepare: prepare.yml
scenario:
  # The tests install each release into a project of their own, and run its playbooks.
  test_sequence: [destroy, create, prepare, side_effect ../shared/scenario_tests.yml, destroy]
