# The servers must not be reported as down: redis1 is the primary, and two of three Sentinels are unknown.
fires:
  have:
    redis1: {needs_redis_py: [redis, sentinel], redis: gone, sentinel: gone}
    redis2: {needs_redis_py: [redis, sentinel], redis: gone, sentinel: gone}
  findings:
    - redis1 REDIS_PY_MISSING
    - redis2 REDIS_PY_MISSING
  finding:
    evidence: [python3-redis]
    fix: ansible -i inventories/staging redis1 --become -m ansible.builtin.apt -a name=python3-redis
quiet:
  have:
    redis3: gone
