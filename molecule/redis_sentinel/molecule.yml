# Sentinel with TLS: switchover, restore, rolling restarts, failover, adding and removing a host, password rotation.
