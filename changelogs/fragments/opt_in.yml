---
added:
  - "``cistern_ignore_variables`` lists variables of other roles that validation must not reject."
  - >-
    Server settings of ``geerlingguy.redis`` and ``DavidWittman.redis``, such as ``redis_requirepass``, are rejected with the name of
    their replacement (``VAR_OF_OTHER_ROLE``).
changed:
  - "``cistern_firewall`` replaces ``firewall_enabled``, which is now ignored. Removing the rules requires ``cistern_firewall: false``."
  - "Monitoring requires ``cistern_monitoring: true`` for all hosts. A group named ``monitoring`` no longer enables it."
  - >-
    A run refuses to change a machine that has Cistern's firewall or exporters while the corresponding variable is not set
    (``FIREWALL_OPT_IN_MISSING``, ``MONITORING_OPT_IN_MISSING``). Set both variables when you upgrade.
removed:
  - The internal filters ``monitoring_own_files``, ``monitoring_refused``, ``monitoring_shipped`` and ``monitoring_targets``.
fixed:
  - >-
    Variables of other roles, such as ``redis_host`` or ``firewall_allowed_tcp_ports``, are neither evaluated nor rejected.
    ``VAR_UNKNOWN`` reports only likely typing mistakes.
