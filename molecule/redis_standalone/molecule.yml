# Redis without Sentinel or Cluster: distributions, named instances, systemd, apt and rolling restarts.
# Shared settings are in .config/molecule/config.yml.
