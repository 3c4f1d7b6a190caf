fires:
  have:
    redis2:
      sentinel:
        version: 7.0.11
        installed: 7.0.11
  findings:
    - redis2 SENTINEL_VERSIONS_DIFFER
  finding:
    message: [cache, redis2]
    evidence: [[redis1, 7.0.15], [redis2, 7.0.11], [redis3, 7.0.15]]
    fix: ansible-playbook -i inventories/staging cistern.core.redis
quiet:
  have:
    redis1:
      sentinel:
        version: 7.2.4
        installed: 7.2.4
    redis2:
      sentinel:
        version: 7.2.4
        installed: 7.2.4
    redis3:
      sentinel:
        version: 7.2.4
        installed: 7.2.4
