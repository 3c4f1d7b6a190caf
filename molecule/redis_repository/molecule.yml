# Redis from a custom signed APT repository, with pinning and holds. Shared settings are in .config/molecule/config.yml.
ansible:
  playbooks:
    prepare: prepare.yml
