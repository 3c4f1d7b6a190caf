# Redis 6.0 with Sentinel on Debian 11: faults, changes and operations, and a run with the newest ansible-core.
# Shared settings are in .config/molecule/config.yml.
