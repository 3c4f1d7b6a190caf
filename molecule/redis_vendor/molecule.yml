# Redis from an imitation of packages.redis.io, with modules. Shared settings are in .config/molecule/config.yml.
ansible:
  playbooks:
    prepare: ../redis_repository/prepare.yml
