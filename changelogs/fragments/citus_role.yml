---
added:
  - The ``citus`` role works in any play, with play variables and without a group named ``citus``.
changed:
  - The ``citus`` role stops on all nodes when one fails, even if the play does not set ``any_errors_fatal``.
  - The ``citus`` role changes nothing if a node failed earlier in the play (``CITUS_NODE_FAILED``).
  - A ``serial`` value that splits a Citus cluster is refused before any change (``PLAY_SERIAL_UNSUPPORTED``).
removed:
  - The internal ``citus_*`` filters.
