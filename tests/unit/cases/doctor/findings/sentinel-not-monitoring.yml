fires:
  have:
    redis2:
      sentinel:
        monitors:
          cache: gone
  findings:
    - redis2 SENTINEL_NOT_MONITORING
  finding:
    message: [cache]
    fix: ansible-playbook -i inventories/staging cistern.core.redis --tags redis_sentinel
# Additional monitors are harmless.
quiet:
  have:
    redis2:
      sentinel:
        monitors:
          sessions: {}
