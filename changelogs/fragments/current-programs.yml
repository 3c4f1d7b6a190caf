---
fixed:
  - A Redis Cluster with the Search module of packages.redis.io restarted a node in every run, and then failed with `HOST_NOT_CONVERGED`.
  - The start guard counted no keys in a data file above 64 MB that had a Search index, and so could let a replica synchronize from an emptied primary.
  - With Citus 13.3 or 14.1 and later, a removed worker could not be added again (`CITUS_NODE_FOREIGN`).
  - With pgBackRest 2.60, no setting of the repository could be changed, and a backup with a damaged page could be neither restored nor expired.
  - >-
    Rejected S3 credentials are no longer reported as a missing or corrupt repository. pgBackRest's errors name a wrong region or clock, and an
    overloaded object store counts as unreachable.
  - A run starts the socket that disconnects hung Citus workers if it is inactive. It was off until Patroni's next start.
  - A change of a Redis unit that the process does not inherit, such as a dependency, no longer restarts the server.
changed:
  - The first run after the upgrade restarts the PostgreSQL exporters. It restarts no Redis server, Sentinel or PostgreSQL.
  - "`inventories/production` follows the whole production checklist."
  - The collection requires a release of `community.postgresql` before 6.0.
