# Extends inventory.yml with services that also need a client certificate.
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
