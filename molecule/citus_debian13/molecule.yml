# Every Citus service in an unprivileged Debian 13 container, with PostgreSQL 17. See .config/molecule/config.yml for the rest.
ansible:
  playbooks:
    prepare: ../shared/citus.yml
