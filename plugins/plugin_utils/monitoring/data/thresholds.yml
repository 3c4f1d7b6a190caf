---
# Default alert thresholds, which monitoring_thresholds overrides. Shares are between 0 and 1.

# Used memory, as a share of maxmemory.
memory_ratio: 0.9
# The hit rate is evaluated only above this number of lookups per second.
hit_rate: 0.8
hit_rate_lookups: 10
# Evictions per second and instance.
evictions: 100
# Share of maxclients, or of PostgreSQL's nearest connection limit.
connections_ratio: 0.8
# Mean command duration in the server.
latency_seconds: 0.001
# Slow log entries in ten minutes.
slow_commands: 60
# Replication lag of a Redis replica or a PostgreSQL standby.
replica_lag_bytes: 10485760
# Age of the last snapshot while there are unsaved changes.
snapshot_age_seconds: 86400
# Shares of a family's keys, the share of keys in no family, and the age of the last scan.
cache_without_ttl_ratio: 0.01
cache_over_ttl_ratio: 0.01
cache_unknown_ratio: 0.01
cache_scan_age_seconds: 10800
# Age of the newest backup and of the last verification, in periods of their schedules.
backup_periods: 2.5
backup_verify_periods: 2.5
# Size relative to the previous backup, if that had at least this many keys (Redis) or bytes (Citus).
backup_shrunk_ratio: 0.5
backup_shrunk_keys: 1000
backup_shrunk_bytes: 1073741824
# Age of a node's oldest WAL segment that is not archived.
archive_waiting_seconds: 900
disk_free_ratio: 0.15
disk_critical_ratio: 0.05
memory_available_ratio: 0.1
clock_offset_seconds: 0.1
# Time until a certificate expires. A run renews one at least 30 days before.
certificate_expiry_seconds: 1209600
# Age of a transaction, and WAL retained by a replication slot.
transaction_seconds: 3600
replication_slot_bytes: 5368709120
# Age of the oldest unfrozen transaction ID. PostgreSQL rejects writes shortly before 2,147,483,647.
xid_age: 1000000000
# Size of etcd's database, as a share of its quota.
etcd_space_ratio: 0.8
