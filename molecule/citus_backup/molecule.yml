# Citus backups to an object store, and a restore to two other hosts. Shared settings are in .config/molecule/config.yml.
ansible:
  playbooks:
    prepare: prepare.yml
