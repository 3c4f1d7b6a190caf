# The service users plant links to root's files. Shared settings are in .config/molecule/config.yml.
ansible:
  playbooks:
    prepare: ../shared/citus.yml
