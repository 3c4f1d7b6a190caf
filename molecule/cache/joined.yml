# Laid over inventory.yml: a host that watches. Nothing is installed there; what the cache tells of itself is asked of its hosts.
all:
  vars:
    cistern_monitoring: true
  children:
    monitoring:
      hosts:
        db1:
