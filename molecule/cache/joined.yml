# Adds a monitoring host to inventory.yml. Nothing is installed on it; the tests read the cache metrics on the Redis hosts.
all:
  vars:
    cistern_monitoring: true
  children:
    monitoring:
      hosts:
        db1:
