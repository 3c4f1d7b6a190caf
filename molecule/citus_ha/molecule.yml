# Citus with Patroni and etcd, converted in place from a cluster without them. See .config/molecule/config.yml for the rest.
ansible:
  playbooks:
    prepare: prepare.yml
scenario:
  test_sequence:
    - destroy
    - create
    - prepare
    - converge
    - verify
    - side_effect ../shared/scenario_tests.yml
    - side_effect
    - destroy
