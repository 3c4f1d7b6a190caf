# Citus with Patroni and etcd, converted in place from a cluster without them. See .config/molecule/config.yml for the rest.
ansible:
  playbooks:
    prepare: prepare.yml
scenario:
  # There is no verify step, because the Citus tests in tests/testinfra assume that every node is a primary.
  test_sequence:
    - destroy
    - create
    - prepare
    - converge
    - side_effect ../shared/scenario_tests.yml
    - side_effect
    - destroy
