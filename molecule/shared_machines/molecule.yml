# Redis, Sentinel, Citus and etcd on the same three machines: monitoring by your own Prometheus, and rolling reboots under writes.
# Shared settings are in .config/molecule/config.yml.
ansible:
  playbooks:
    prepare: prepare.yml
