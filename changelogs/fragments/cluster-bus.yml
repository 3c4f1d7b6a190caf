---
security:
  - >-
    Only members can connect to a Redis Cluster's bus, also without ``cistern_firewall``. The next run installs ``nftables`` and a table for that port,
    without a restart. Run it while all nodes are up, and add nodes without ``--limit``. Without TLS, the run fails if it cannot install the package.
    ``cistern_firewall: false`` leaves the bus open.
