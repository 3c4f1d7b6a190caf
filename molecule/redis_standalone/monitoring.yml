# Adds a monitoring host to inventory.yml. Nothing is installed on it; the tests read the jobs' metrics on the Redis hosts.
all:
  vars:
    cistern_monitoring: true
  children:
    monitoring:
      hosts:
        store1:
