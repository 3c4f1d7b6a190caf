---
fixed:
  - >-
    An unqualified ``CREATE`` as ``postgres`` fails, instead of putting the object into ``pg_catalog``, which dumps omit. After the next run, run
    ``cistern.core.doctor``, which reports existing objects (``CITUS_OBJECTS_IN_CATALOG``).
  - >-
    A run that would restart a paused Patroni group stops before any change (``CITUS_PATRONI_PAUSED``). A run that loses the coordinator while it changes
    nodes or moves shards reports ``CITUS_COORDINATOR_LOST``.
  - >-
    Runs and the doctor warn if a node cannot close its connections to a hung worker (``CITUS_DISCONNECT_UNAVAILABLE``), and the doctor's fix for
    sessions that wait for such a worker closes their connections.
changed:
  - >-
    A Citus coordinator without workers accepts shards. Adding the first worker ends that, and the next rebalance moves the shards to the workers.
  - >-
    With ``citus_ha``, ``citus.node_connection_timeout`` defaults to 10 instead of 2 seconds, and a value in ``citus_config`` also applies to the
    superuser. The next run applies it without a restart.
  - >-
    Confirm ``CITUS_UNTRUSTED_CODE`` with ``cistern_confirm=<database>-functions``, which does not also confirm a loss of data.
