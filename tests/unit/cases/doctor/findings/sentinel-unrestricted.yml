fires:
  have:
    redis2:
      sentinel:
        unrestricted: true
  findings:
    - redis2 SENTINEL_UNRESTRICTED
  finding:
    fix: ansible-playbook -i inventories/staging cistern.core.redis
quiet:
  have:
    redis2:
      sentinel:
        unrestricted: false
