# A major PostgreSQL upgrade of a cluster with Patroni, PgBouncer, the proxy, backups and monitoring. It needs real Citus.
ansible:
  playbooks:
    prepare: prepare.yml
scenario:
  # No final check: the tests leave the cluster with another version than the inventory's.
  test_sequence:
    - destroy
    - create
    - prepare
    - converge
    - side_effect ../shared/scenario_tests.yml
    - destroy
