fires:
  have:
    redis1:
      redis:
        config:
          protected-mode: 'no'
  findings:
    - redis1 REDIS_PROTECTED_OFF
  finding:
    message: [protected-mode]
    fix: redis-cli --askpass config set protected-mode yes
# CONFIG may be renamed, so the value is unknown.
quiet:
  have:
    redis1:
      redis:
        config:
          protected-mode: gone
