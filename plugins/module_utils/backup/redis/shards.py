"""Back up one instance of each Redis Cluster shard while no slot is migrating.

A key that migrates during the backups could end up in both snapshots or in neither. A node reports only its own
migrations, so all nodes are queried.
"""

import time
import typing

from ...host.findings import Finding
from ...redis import connection
from ...redis.cluster import nodes
from ...redis.connection import redis
from ...redis.job_instance import (
    Election,
    elect_instance_to_scan,
    is_synchronized,
    make_replica_sync_check,
    normalize_endpoint,
    query_shard_members,
    select_shard_nodes,
)
from ..errors import BackupFailed
from . import sets

QUERY_TIMEOUT_SECONDS = 5
# A replica replaces a failed primary after cluster-node-timeout (15 s) and an election.
FAILOVER_SECONDS = 60
# How long to wait for migrations to finish, and how many times to attempt a copy.
MIGRATION_TIMEOUT_SECONDS, TRIES = 900, 3


class Cluster(typing.NamedTuple):
    """The slot assignment and open slot migrations of a Redis Cluster.

    `moving` lists the hosts with migrating slots, `shards` each shard's slots; `text` is the CLUSTER NODES reply.
    """

    moving: list[str]
    shards: list[list[str]]
    text: str


def elect_backup_source(job, client):
    """Decide whether this instance is the one that backs up its shard, and return the decision as an Election."""
    until = time.monotonic() + FAILOVER_SECONDS
    while True:
        shard, replication = query_shard_members(client), client.info("replication")
        if replication["role"] == "master" or is_synchronized(replication) or time.monotonic() > until:
            break
        time.sleep(1)
    if not shard or not shard.slots:
        return Election(
            False, "primary", f"[BACKUP_SHARD_HAS_NO_SLOTS] {job.host} serves no slots, so it has no keys to back up"
        )
    in_sync = make_replica_sync_check(job.cluster_password, job.user)
    return elect_instance_to_scan(replication, job.host, select_shard_nodes(job.nodes, shard), in_sync)


def query_slot_assignment(job):
    """Query CLUSTER NODES on all nodes, and return the slot assignment and the hosts with migrating slots.

    Other nodes that are unreachable are skipped. Raises BackupFailed if the local node is unreachable or a login fails.
    """
    moving, texts = [], {}
    for node in job.nodes:
        try:
            client = connection.connect_to_first_address(
                [node["address"]], node["port"], job.cluster_password, job.user, seconds=QUERY_TIMEOUT_SECONDS
            )
            texts[node["host"]] = client.execute_command("CLUSTER", "NODES").decode()
        except (redis.AuthenticationError, redis.ResponseError) as error:
            raise BackupFailed(
                Finding(
                    "BACKUP_NODE_AUTH_FAILED",
                    f"{node['host']} rejected the backup user ({error}); to update that user "
                    "and its password, run playbooks/redis.yml, then playbooks/redis_backup.yml",
                )
            ) from error
        except (redis.RedisError, OSError):
            continue
        if nodes.parse_cluster_nodes(texts[node["host"]].splitlines())[2]:
            moving.append(node["host"])
    if job.host not in texts:
        raise BackupFailed(Finding("BACKUP_NODE_UNREACHABLE", f"{job.host} is unreachable at its cluster address"))
    return Cluster(moving, _parse_shard_slots(texts[job.host]), texts[job.host])


def _parse_shard_slots(text):
    known_nodes = nodes.parse_cluster_nodes(text.splitlines())[0]
    return sorted(each["slots"] for each in known_nodes.values() if each["slots"])


def wait_for_slot_migrations(job):
    """Wait until no slot is migrating, and return the cluster state."""
    until = time.monotonic() + MIGRATION_TIMEOUT_SECONDS
    while True:
        found = query_slot_assignment(job)
        if not found.moving:
            return found
        if time.monotonic() > until:
            raise BackupFailed(
                Finding(
                    "BACKUP_SLOTS_MIGRATING",
                    f"slots are still migrating on {', '.join(found.moving)}, so a backup could "
                    "miss keys; run playbooks/redis.yml to finish an interrupted migration",
                )
            )
        time.sleep(5)


def copy_shard_and_retry_if_slots_moved(job, client, copy):
    """Call `copy()` to download the shard's data, and retry if hash slots migrated meanwhile.

    Return (result of `copy()`, metadata to store with the backup). The metadata has the shard's hash slots and the
    output of CLUSTER NODES.
    """
    for _try in range(TRIES):
        before = wait_for_slot_migrations(job)
        found = copy()
        after = query_slot_assignment(job)
        if not after.moving and after.shards == before.shards:
            slots = query_shard_members(client).slots
            if not slots:
                raise BackupFailed(
                    Finding(
                        "BACKUP_SHARD_HAS_NO_SLOTS",
                        f"{job.host} no longer owns any slots; other shards back up its keys",
                    )
                )
            return found, {sets.SLOTS: sets.format_slot_ranges_as_restic_tag(slots), "cluster": after.text.splitlines()}
    raise BackupFailed(
        Finding("BACKUP_SLOTS_MOVED", f"slots migrated during each of {TRIES} backup attempts; the next job will retry")
    )


def find_primaries(job):
    """Return the Redis Cluster nodes that own hash slots. Raises BackupFailed if one is not in the inventory."""
    known_nodes = nodes.parse_cluster_nodes(wait_for_slot_migrations(job).text.splitlines())[0]
    serving = {each["endpoint"] for each in known_nodes.values() if each["slots"]}
    found = [node for node in job.nodes if normalize_endpoint(node["address"], node["port"]) in serving]
    if len(found) < len(serving):
        raise BackupFailed(
            Finding("BACKUP_UNKNOWN_NODE", "a node that is not in the inventory serves slots; run playbooks/doctor.yml")
        )
    return found
