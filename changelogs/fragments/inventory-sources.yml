---
added:
  - Monitoring and the firewall accept DNS names, which the controller resolves.
  - A user with the default rules can use vector sets and create Search indexes, where the server has these commands.
changed:
  - >-
    The order of hosts and dictionary keys no longer changes the files on the hosts, which suits dynamic inventories. If your inventory is not
    sorted by name, the first run reorders some files and restarts no server or application. It reloads a proxy whose servers change order, which
    closes its connections after the drain time. In Prometheus, a machine with several inventory hosts takes the name that sorts first.
  - A change of only the comments or the order in the `.env` file no longer restarts the application.
  - A Redis exporter that connected to a DNS name connects to its IP address, and restarts once for that.
fixed:
  - Citus nodes with the same settings in a different key order were rejected with `VAR_DIFFERS_BETWEEN_HOSTS`.
  - A Citus node whose address does not resolve back to its DNS name is refused before any change (`HOST_NAME_REVERSE_MISMATCH`).
  - Directives that a module has only in a Cluster, such as `search-threads`, were rejected in `redis_config`.
