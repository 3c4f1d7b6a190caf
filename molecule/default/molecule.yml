# Plain `molecule test`: one Redis server with default settings, on Docker or Podman. MOLECULE_IMAGE replaces ubuntu:24.04; see lab/container.py.
# Shared settings are in .config/molecule/config.yml.
ansible:
  playbooks:
    create: create.yml
    destroy: destroy.yml
scenario:
  test_sequence:
    - destroy
    - create
    - check                           # check mode must work before Redis is installed
    - converge
    - idempotence
    - verify
    - side_effect ../shared/scenario_tests.yml
    - side_effect
    - destroy
