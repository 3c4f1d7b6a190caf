# Redis Cluster: live changes, switchover, backup and restore, scaling, password rotation and the firewall.
# See .config/molecule/config.yml for the shared settings.
