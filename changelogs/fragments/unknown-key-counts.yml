---
fixed:
  - >-
    The start guard and runs took data files whose keys they could not count, such as large files with hash templates, for empty. They now compare the
    memory use, or require a confirmation.
  - Without Sentinel, a primary that had stopped cleanly could start beside another primary that was still loading its data.
  - >-
    `redis_remove` requires a confirmation for an instance whose keys are unknown, because it is loading, does not respond or has files that cannot be
    counted.
  - A promotion without the external primary is refused while a replica is loading data that may be newer.
  - A restore checks the setting `databases` of the replicas too, and refuses a server that is still loading its data.
