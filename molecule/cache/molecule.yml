# A replicated cache, a cache on Redis 8, and a database for cache warming. Shared settings are in .config/molecule/config.yml.
ansible:
  playbooks:
    prepare: prepare.yml
