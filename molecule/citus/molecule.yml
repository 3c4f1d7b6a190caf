# A coordinator, a worker and a spare worker, on PostgreSQL 15. See .config/molecule/config.yml for the rest.
ansible:
  playbooks:
    prepare: prepare.yml
scenario:
  test_sequence:
    - destroy
    - create
    - prepare
    - check                           # check mode must work before PostgreSQL is installed
    - converge
    - idempotence
    - verify
    - side_effect ../shared/scenario_tests.yml
    - side_effect
    - destroy
