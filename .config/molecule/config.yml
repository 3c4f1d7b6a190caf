# Shared by every scenario, which is then a molecule.yml that says what is special and an inventory of its deployment.
# What is converged is the shipped playbook under the project's own ansible.cfg: what is tested is what is shipped.
prerun: false               # would look for a Galaxy project to install
dependency:
  name: galaxy
  enabled: false            # collections come with the locked packages
ansible:
  env:
    ANSIBLE_CONFIG: ${MOLECULE_PROJECT_DIRECTORY}/ansible.cfg
  executor:
    args:
      ansible_playbook:
        - --inventory=${MOLECULE_SCENARIO_DIRECTORY}/inventory.yml
  playbooks:
    create: ../shared/create.yml
    prepare: ../shared/prepare.yml
    converge: ../../playbooks/site.yml
    side_effect: ../shared/unchanged.yml
    destroy: ../shared/destroy.yml
verifier:
  name: testinfra
  directory: ../../tests/testinfra
  options:
    ansible-inventory: ${MOLECULE_SCENARIO_DIRECTORY}/inventory.yml
  env:
    ANSIBLE_CONFIG: ${MOLECULE_PROJECT_DIRECTORY}/ansible.cfg
# The smoke scenarios add Molecule's idempotence step.
scenario:
  test_sequence:
    - destroy
    - create
    - prepare
    - converge
    - verify
    - side_effect ../shared/effects.yml   # tests/effects/<scenario>: its changes and faults
    - side_effect                     # a check run that must have nothing to say of what they left
    - destroy
