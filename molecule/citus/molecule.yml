# A coordinator, a worker and a spare worker, on PostgreSQL 15. See .config/molecule/config.yml for the rest.
ansible:
  playbooks:
    prepare: prepare.yml
scenario:
  test_sequence:
    - destroy
    - create
    - prepare
    - check                           # on a host that has nothing yet: shows the plan, takes no step
    - converge
    - idempotence
    - verify
    - side_effect ../shared/effects.yml
    - side_effect
    - destroy
