---
fixed:
  - A repair of damaged data files selects the snapshot or the AOF by the writes that each lacks, at any size. Above 64 MB, it always used the
    snapshot. The refusal prints a command that selects the other copy.
  - A run removes an unfinished transaction from the end of the AOF. Redis 7.0 could keep it, and then drop all later writes at its next start.
  - With ``appendonly``, a boot no longer starts an empty server if the AOF or its manifest is missing while other data files exist.
