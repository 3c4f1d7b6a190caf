# Rolling reboots of machines that Redis, Sentinel, Citus and etcd share. See .config/molecule/config.yml for the rest.
ansible:
  playbooks:
    prepare: prepare.yml
scenario:
  test_sequence: [destroy, create, prepare, converge, side_effect ../shared/scenario_tests.yml, side_effect, destroy]
