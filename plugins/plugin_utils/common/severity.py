"""The severity of health problems, with the doctor findings and the alerts that report the same condition.

A critical problem fails a run. Any other code is a warning. tests/unit/common/test_severity.py checks the doctor's
catalogue and the alert rules against this table.
"""

import typing

from ...module_utils.host.codes import extract_error_code

CRITICAL, WARNING = "critical", "warning"
# The doctor reports these as critical on a primary, and as warnings on a replica.
INSTANCE_DOWN = ["redis-stopped", "redis-failed", "redis-hangs", "redis-start-blocked", "redis-data-corrupt"]


class Problem(typing.NamedTuple):
    severity: str
    findings: list[str]
    alerts: list[str]


PROBLEMS = {
    "REDIS_PRIMARY_UNAVAILABLE": Problem(
        CRITICAL, ["replication-no-primary", "redis-loading", *INSTANCE_DOWN], ["RedisNoPrimary"]
    ),
    "REDIS_MULTIPLE_PRIMARIES": Problem(CRITICAL, ["replication-two-primaries"], ["RedisMultiplePrimaries"]),
    "REDIS_OUT_OF_MEMORY": Problem(CRITICAL, ["memory-full"], ["RedisOutOfMemory"]),
    "REDIS_DISK_ERROR": Problem(CRITICAL, ["save-failed", "aof-failed"], ["RedisSnapshotFailed", "RedisAofFailing"]),
    "REDIS_TOO_FEW_REPLICAS": Problem(CRITICAL, ["replication-min-replicas"], ["RedisWritesRefused"]),
    "SENTINEL_NO_QUORUM": Problem(CRITICAL, ["sentinel-no-quorum"], ["RedisSentinelQuorumLost"]),
    "SENTINEL_NO_PRIMARY": Problem(
        CRITICAL,
        ["sentinel-disagree", "sentinel-wrong-primary", "sentinel-primary-down"],
        ["RedisSentinelsDisagree", "RedisSentinelPrimaryDown"],
    ),
    "CLUSTER_SLOTS_UNCOVERED": Problem(CRITICAL, ["cluster-slots-unserved"], ["RedisSlotsUnserved"]),
    "CLUSTER_STATE_FAIL": Problem(CRITICAL, ["cluster-down"], ["RedisClusterDown", "RedisClusterNodeIsolated"]),
    "CITUS_NODE_UNREACHABLE": Problem(CRITICAL, ["citus-stopped", "citus-node-unreachable"], ["PostgresqlDown"]),
    "CITUS_NODE_INACTIVE": Problem(CRITICAL, ["citus-node-inactive"], ["CitusNodeInactive"]),
    "CITUS_NODE_READ_ONLY": Problem(CRITICAL, ["citus-read-only"], ["PostgresqlReadOnly"]),
    "CITUS_NODE_DATA_LOST": Problem(CRITICAL, ["citus-shards-missing"], ["CitusShardsMissing"]),
    "CITUS_COORDINATOR_DATA_LOST": Problem(CRITICAL, ["citus-shards-missing"], ["PostgresqlDown"]),
    "CITUS_NODE_IDENTITY_MISMATCH": Problem(CRITICAL, ["citus-node-mismatch"], []),
    "CITUS_NODE_FOREIGN": Problem(CRITICAL, ["citus-node-mismatch"], []),
    "CITUS_SHARDS_MISSING": Problem(CRITICAL, ["citus-shards-missing"], ["CitusShardsMissing"]),
    "REDIS_REPLICA_UNREACHABLE": Problem(WARNING, ["sentinel-replica-down", *INSTANCE_DOWN], ["RedisInstanceDown"]),
    "REDIS_REPLICA_LINK_DOWN": Problem(WARNING, ["replication-link-down"], ["RedisReplicationLinkDown"]),
    "REDIS_REPLICA_DETACHED": Problem(WARNING, ["replication-wrong-primary"], ["RedisReplicasMissing"]),
    "REDIS_REPLICA_LOADING": Problem(WARNING, ["replication-syncing", "redis-loading"], ["RedisReplicationLinkDown"]),
    "REDIS_PERSISTENCE_FAILED": Problem(
        WARNING, ["aof-rewrite-failed", "save-failed", "aof-failed"], ["RedisPersistenceDegraded"]
    ),
    "SENTINEL_ISOLATED": Problem(WARNING, ["sentinel-cut-off"], ["RedisSentinelsMissing"]),
    "SENTINEL_PEER_UNREACHABLE": Problem(
        WARNING, ["sentinel-stopped", "sentinel-sentinel-down"], ["RedisSentinelDown"]
    ),
    "CLUSTER_REPLICAS_MISSING": Problem(WARNING, ["cluster-replicas-missing"], ["RedisShardReplicasMissing"]),
    "CLUSTER_REPLICA_LINK_DOWN": Problem(WARNING, ["replication-link-down"], ["RedisReplicationLinkDown"]),
    "CITUS_METADATA_NOT_SYNCED": Problem(WARNING, ["citus-metadata-stale"], ["CitusMetadataNotSynced"]),
    "CITUS_STANDBY_NOT_STREAMING": Problem(
        WARNING, ["citus-standby-not-streaming", "citus-stopped"], ["CitusStandbyNotStreaming"]
    ),
    "CITUS_FAILOVER_UNAVAILABLE": Problem(
        WARNING,
        ["citus-no-failover-candidate", "citus-patroni-paused", "citus-patroni-unavailable", "citus-etcd-unavailable"],
        ["CitusNoSynchronousStandby", "CitusFailoverServiceDown"],
    ),
}


def is_critical(message):
    problem = PROBLEMS.get(extract_error_code(message))
    return problem is not None and problem.severity == CRITICAL
