# Settings for all scenarios. Each scenario adds an inventory and a molecule.yml with its overrides.
# Scenarios converge with the collection's own playbooks and the quickstart's ansible.cfg, so they test what users run.
prerun: false               # would try to install the project from Galaxy
dependency:
  name: galaxy
  enabled: false            # the locked Python packages include the collections
ansible:
  env:
    ANSIBLE_CONFIG: ${MOLECULE_PROJECT_DIRECTORY}/molecule/shared/ansible.cfg
  executor:
    args:
      ansible_playbook:
        - --inventory=${MOLECULE_SCENARIO_DIRECTORY}/inventory.yml
  playbooks:
    create: ../shared/create.yml
    prepare: ../shared/prepare.yml
    converge: ../../playbooks/site.yml
    side_effect: ../shared/unchanged.yml
    verify: ../shared/verify.yml
    destroy: ../shared/destroy.yml
verifier:
  name: ansible
# The smoke scenarios add Molecule's idempotence step.
scenario:
  test_sequence:
    - destroy
    - create
    - prepare
    - converge
    - verify
    - side_effect ../shared/scenario_tests.yml   # runs tests/scenarios/<scenario>
    - side_effect                     # check mode must report no changes afterwards
    - destroy
