# Plain `molecule test`: one Redis server with default settings, on Docker or Podman. MOLECULE_IMAGE replaces ubuntu:24.04; see lab/container.py.
# Shared settings are in .config/molecule/config.yml.

# Podman runs as root. Only this step has a terminal on which sudo can ask for a password.
dependency:
  name: shell
  enabled: true
  command: exec "${MOLECULE_PROJECT_DIRECTORY}/lab/container.py" sudo
ansible:
  playbooks:
    create: create.yml
    prepare: prepare.yml              # the group_vars of ../shared would replace the SSH settings
    converge: converge.yml
    side_effect: side_effect.yml
    destroy: destroy.yml
verifier:
  name: testinfra                     # runs tests/test_default.py
  options:
    connection: ssh
    hosts: cache1
    ssh-config: ${MOLECULE_PROJECT_DIRECTORY}/lab/.state/molecule-ssh.conf
scenario:
  test_sequence:
    - dependency
    - destroy
    - create
    - prepare
    - check                           # check mode must work before Redis is installed
    - converge
    - idempotence
    - verify
    - side_effect
    - destroy
