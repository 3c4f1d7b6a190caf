# Citus without standbys on Debian 12 and PostgreSQL 15: backups, restores, lost nodes, extensions, rotation, workers and upgrades.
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
