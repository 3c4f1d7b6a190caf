# Plain `molecule test`: one Redis server with default settings. Shared settings are in .config/molecule/config.yml.
scenario:
  test_sequence:
    - destroy
    - create
    - prepare
    - check                           # check mode must work before Redis is installed
    - converge
    - idempotence
    - verify
    - side_effect ../shared/scenario_tests.yml
    - side_effect
    - destroy
