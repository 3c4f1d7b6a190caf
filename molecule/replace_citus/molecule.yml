# Citus high availability with a dead machine: every operation, replacements, a lost primary, WAL from the archive, and the
# metrics of Patroni and etcd.
ansible:
  playbooks:
    prepare: prepare.yml
scenario:
  test_sequence: [destroy, create, prepare, converge, idempotence, side_effect ../shared/scenario_tests.yml, destroy]
