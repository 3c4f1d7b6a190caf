# Laid over inventory.yml: what runs beside the servers, and has to show a certificate as well (tests/effects/security/test_programs.py).
all:
  vars:
    cistern_monitoring: true
  children:
    feed:
      vars:
        redis_backup: {repository: /srv/backup/feed, password: throw-away-2-of-molecule, schedule: yearly, verify: yearly}
    monitoring:
      hosts:
        app1:
