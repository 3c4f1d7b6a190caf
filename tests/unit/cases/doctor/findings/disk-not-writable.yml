fires:
  have:
    redis1:
      redis:
        may_write: false
  findings:
    - redis1 DISK_NOT_WRITABLE
  finding:
    message: [/var/lib/redis]
    evidence: [/var/lib/redis]
    fix: ansible-playbook -i inventories/staging cistern.core.redis --limit redis1,redis2,redis3
# Persistence is disabled.
quiet:
  have:
    redis1:
      redis:
        may_write: false
        config:
          save: ''
          appendonly: 'no'
