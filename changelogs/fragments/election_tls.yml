fixed:
  - Redis backups and cache scans now select one instance per deployment or shard when TLS is required. The reachability check
    did not use TLS, so several instances, including cluster primaries, processed the same data.
