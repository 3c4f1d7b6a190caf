---
added:
  - "`citus_upgrade -e citus_upgrade_undo=true` undoes a major PostgreSQL upgrade, and replaces the manual commands."
changed:
  - "`patch` refuses a new major version of Patroni. Install it as `docs/citus/upgrade.md` describes."
fixed:
  - >-
    `citus_upgrade` and `patch` refuse packages that cannot update an installed extension, also in check mode. An upgrade from Citus 13.6 to 14.4 left
    the database down. The error and the doctor name only a series that works.
  - "`citus_upgrade` returns to the old packages if it fails before any node has updated its extension."
  - "`citus_switchover` recognizes a promotion under Patroni 5, and quotes a role or state that it does not know instead of proposing a forced failover."
