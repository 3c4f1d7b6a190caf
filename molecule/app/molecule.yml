# The complete platform from the setup guide: Redis with Sentinel, Citus, and the example application on two hosts.
# Shared settings are in .config/molecule/config.yml.
ansible:
  playbooks:
    prepare: ../monitoring/prepare.yml
    converge: converge.yml
