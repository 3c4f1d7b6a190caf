"""A cluster as its backups see it: one copy of each shard, made while no slot is on its way.

A key that goes from one node to another while both are copied could be in both copies, or in none. Each node tells of
its own slots alone whether they are on their way, so all of them are asked.
"""

import time
import typing

from ...redis import connection
from ...redis.cluster import nodes as cluster_nodes
from ...redis.connection import redis
from ...redis.election import Election, elect, endpoint_key, loaded, observe_shard, sync_probe, with_its_keys
from ..errors import BackupFailed
from . import sets

LOOK_SECONDS = 5
# A replica whose primary has gone takes over after cluster-node-timeout (15 s) and an election.
FAILOVER_SECONDS = 60
# How long slots may be on their way before a run gives up, and copies that were made in vain.
MOVES_SECONDS, TRIES = 900, 3


class Cluster(typing.NamedTuple):
    """`moving` are the hosts with slots on their way, `shards` the slots of each of them, `text` what a node says."""

    moving: list[str]
    shards: list[list[str]]
    text: str


def elected(job, client):
    """Return whether this instance is the one of its shard that is copied."""
    until = time.monotonic() + FAILOVER_SECONDS
    while True:
        shard, replication = observe_shard(client), client.info("replication")
        if replication["role"] == "master" or loaded(replication) or time.monotonic() > until:
            break
        time.sleep(1)
    if not shard or not shard.slots:
        return Election(False, "primary", f"[BACKUP_SHARD_HAS_NO_SLOTS] {job.host} serves no slots")
    in_sync = sync_probe(job.cluster_password, job.user)
    return elect(replication, job.host, with_its_keys(job.nodes, shard), in_sync)


def observe(job):
    """Ask all nodes of the cluster. One that is gone is left out: who takes over from it knows of no open slots."""
    moving, texts = [], {}
    for node in job.nodes:
        try:
            client = connection.connect(
                [node["address"]], node["port"], job.cluster_password, job.user, seconds=LOOK_SECONDS
            )
            texts[node["host"]] = client.execute_command("CLUSTER", "NODES").decode()
        except (redis.AuthenticationError, redis.ResponseError) as error:
            raise BackupFailed(
                f"[BACKUP_NODE_AUTH_FAILED] {node['host']} does not let the backups of its cluster in; "
                "run playbooks/redis.yml, then "
                f"playbooks/redis_backup.yml ({error})"
            ) from error
        except (redis.RedisError, OSError):
            continue
        if cluster_nodes.parsed(texts[node["host"]].splitlines())[2]:
            moving.append(node["host"])
    if job.host not in texts:
        raise BackupFailed(f"[BACKUP_NODE_UNREACHABLE] {job.host} does not answer where the cluster reaches it")
    return Cluster(moving, _shards(texts[job.host]), texts[job.host])


def _shards(text):
    knows = cluster_nodes.parsed(text.splitlines())[0]
    return sorted(each["slots"] for each in knows.values() if each["slots"])


def at_rest(job):
    """Wait until no slot is on its way, and return the cluster."""
    until = time.monotonic() + MOVES_SECONDS
    while True:
        found = observe(job)
        if not found.moving:
            return found
        if time.monotonic() > until:
            raise BackupFailed(
                f"[BACKUP_SLOTS_MIGRATING] slots are on their way at {', '.join(found.moving)}, "
                "and a copy could lack their keys; "
                "playbooks/redis.yml finishes what was interrupted"
            )
        time.sleep(5)


def copied_at_rest(job, client, copy):
    """Return (what `copy()` returns, what a manifest has more), made while no slot went from one shard to another."""
    for _try in range(TRIES):
        before = at_rest(job)
        found = copy()
        after = observe(job)
        if not after.moving and after.shards == before.shards:
            slots = observe_shard(client).slots
            if not slots:
                raise BackupFailed(
                    f"[BACKUP_SHARD_HAS_NO_SLOTS] {job.host} has given all of its slots away, "
                    "and others copy their keys"
                )
            return found, {sets.SLOTS: sets.tag(slots), "cluster": after.text.splitlines()}
    raise BackupFailed(
        f"[BACKUP_SLOTS_MOVED] slots went from one shard to another during each of {TRIES} copies; "
        "the next run tries again"
    )


def primaries(job):
    """Return the nodes of the deployment that serve slots."""
    knows = cluster_nodes.parsed(at_rest(job).text.splitlines())[0]
    serving = {each["endpoint"] for each in knows.values() if each["slots"]}
    found = [node for node in job.nodes if endpoint_key(node["address"], node["port"]) in serving]
    if len(found) < len(serving):
        raise BackupFailed(
            "[BACKUP_UNKNOWN_NODE] a server that the deployment does not name serves slots; run playbooks/doctor.yml"
        )
    return found
