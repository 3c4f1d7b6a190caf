---
changed:
  - >-
    Cistern's defaults no longer change a Redis server or Sentinel that is in use and that Cistern has not configured. The run stops with
    `REDIS_DEFAULT_CHANGES_SERVER`, and prints the variables to set. It also stops if deleting `maxmemory-policy` would make a store evict keys.
    If 1.0.0 has taken over a server without adoption, check that its `maxmemory` and `maxmemory-policy` are what you need.
security:
  - Starting `nftables.service` no longer removes the firewall's rules until the next run.
  - >-
    Deleting an entry from `redis_users` removes that user. This applies to entries that exist in the first run of this release. Remove users whose
    entries you deleted earlier, which runs report as `ACL_USER_UNDECLARED`, with `state: absent`.
fixed:
  - >-
    A `maxclients` above the limit on open files is refused before any change. No value that the server replaces at its start causes a restart in
    every run.
  - >-
    The first run on an existing Redis server without `python3-redis` inspected it as if it were stopped, and so made some changes before it
    refused the run.
  - A run starts a Sentinel deployment whose Redis servers are all stopped while its Sentinels are running.
