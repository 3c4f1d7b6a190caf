"""Detect Citus nodes that were wiped or swapped, by comparing their metadata and shard tables with the coordinator's.

Validation, planning, the health check and doctor.yml all use this module, so they report the same problems.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Mapping
from dataclasses import dataclass

from ..host.safety import Risk
from .spec import split_endpoint
from .state import COORDINATOR, Metadata, RegisteredNode, Topology

# Returns a node's Metadata from its catalogs. Citus hides shard tables in pg_class, but not their row types.
METADATA_QUERY = """SELECT pg_catalog.json_build_object(
    'group', own.groupid,
    'nodes', (SELECT coalesce(pg_catalog.json_agg(n.*), '[]') FROM (
        SELECT nodename AS address, nodeport AS port, groupid AS group, nodeid AS id,
            isactive AND metadatasynced AS synced
        FROM pg_catalog.pg_dist_node WHERE noderole::pg_catalog.text OPERATOR(pg_catalog.=) 'primary') n),
    'placements', (SELECT coalesce(pg_catalog.json_object_agg(groupid, ids), '{}') FROM (
        SELECT groupid, pg_catalog.string_agg(shardid::pg_catalog.text, ' ') AS ids FROM pg_catalog.pg_dist_placement
        WHERE own.groupid OPERATOR(pg_catalog.=) ANY (ARRAY[0, groupid]) GROUP BY 1) p),
    'is_rebalancing', EXISTS (SELECT FROM pg_catalog.pg_dist_background_job
        WHERE state::pg_catalog.text OPERATOR(pg_catalog.=) ANY ('{scheduled,running,cancelling,failing}')),
    'sole_copies', (SELECT coalesce(pg_catalog.json_object_agg(groupid, shards), '{}') FROM (
        SELECT groupid, pg_catalog.count(*) AS shards FROM (
            SELECT pg_catalog.min(groupid) AS groupid FROM pg_catalog.pg_dist_placement
            GROUP BY shardid HAVING pg_catalog.count(*) OPERATOR(pg_catalog.=) 1) s GROUP BY 1) g),
    'shard_tables', (
        SELECT coalesce(pg_catalog.string_agg(pg_catalog.substring(typname::pg_catalog.text, '_([0-9]+)$'), ' '), '')
        FROM pg_catalog.pg_type WHERE typtype OPERATOR(pg_catalog.=) 'c')
) FROM pg_catalog.pg_dist_local_group own"""
RESTORE = (
    "Restore the cluster to a restore point from before the loss; "
    "cistern.core.citus_restore -e cistern_target=<database> lists the restore points. "
    "docs/recovery/citus-recovery.md has the steps, with and without a backup."
)
REBUILD = (
    "If the data still exists, mount its volume or correct the inventory. Otherwise, run cistern.core.citus with "
    "confirmation to prepare an empty node, then restore the cluster with cistern.core.citus_restore "
    "-e cistern_target=<database> -e citus_restore_to=latest and the same confirmation. "
    "docs/recovery/citus-recovery.md has the steps, with and without a backup."
)


@dataclass(frozen=True)
class Member:
    host: str
    endpoint: str
    metadata: Metadata


def find_damage(metadata: Mapping[str, Metadata], hosts: Mapping[str, str]) -> dict[str, Risk]:
    """Like find_nodes_with_lost_or_foreign_data(), for Topology.metadata. `cistern_confirm` cannot override the risks.

    `hosts` is {endpoint: inventory name}, with the coordinator first.
    """
    if COORDINATOR not in metadata:
        return {}
    endpoint, host = next(iter(hosts.items()), ("local socket", "localhost"))
    workers = [Member(hosts.get(key, key), key, each) for key, each in metadata.items() if key != COORDINATOR]
    damage = find_nodes_with_lost_or_foreign_data(Member(host, endpoint, metadata[COORDINATOR]), workers)
    return {name: dataclasses.replace(risk, target=None) for name, risk in damage.items()}


def are_all_nodes_up_with_their_shards(topology: Topology) -> bool:
    """Whether every node in pg_dist_node is reachable and has all the shards that the Citus metadata assigns to it."""
    are_reachable = all(topology.probes[endpoint].reachable for endpoint in topology.nodes)
    return are_reachable and not find_damage(topology.metadata, {})


def find_nodes_with_lost_or_foreign_data(coordinator: Member, workers: list[Member]) -> dict[str, Risk]:
    """Find the Citus nodes that have lost their data or hold another node's data. Return {host: Risk}.

    The operator can accept a risk with `cistern_confirm` only if the node is empty, as after a reinstallation.
    """
    if coordinator.metadata.group != 0:
        return {coordinator.host: _describe_node_group_id_mismatch(coordinator, 0)}
    joined = [worker.host for worker in workers if not worker.metadata.has_never_joined]
    if coordinator.metadata.has_never_joined and joined:
        loss = (
            f"The coordinator {coordinator.host} has no cluster metadata, but there is an existing cluster on "
            f"{', '.join(joined)}. An empty coordinator would erase the shard map of that cluster."
        )
        return {coordinator.host: Risk("CITUS_COORDINATOR_DATA_LOST", loss, REBUILD, coordinator.host)}
    found = {coordinator.host: _check_for_missing_shards(coordinator, coordinator.metadata)}
    found.update({worker.host: _check_worker_identity_and_shards(worker, coordinator.metadata) for worker in workers})
    return {host: risk for host, risk in found.items() if risk}


def _find_primary(metadata: Metadata, group: int) -> RegisteredNode | None:
    return next((node for node in metadata.nodes if node.group == group), None)


def _find_coordinator_endpoint(metadata: Metadata) -> str | None:
    node = _find_primary(metadata, 0)
    return node.endpoint if node else None


def _check_worker_identity_and_shards(worker: Member, cluster: Metadata) -> Risk | None:
    entry = next((node for node in cluster.nodes if node.endpoint == worker.endpoint), None)
    if worker.metadata.has_never_joined:
        lost = cluster.count_sole_copies(entry.group) if entry else 0
        loss = f"The worker {worker.host} has no data, but should hold the only copy of {lost} shards."
        return Risk("CITUS_NODE_DATA_LOST", loss, REBUILD, worker.host) if lost else None
    if entry and entry.group != worker.metadata.group:
        return _describe_node_group_id_mismatch(worker, entry.group)
    # Group and shard IDs repeat across clusters. An unsynced worker may still list the coordinator's previous address.
    has_other_coordinator = _find_coordinator_endpoint(worker.metadata) != _find_coordinator_endpoint(cluster)
    if has_other_coordinator and (not entry or entry.synced):
        return _describe_worker_of_other_cluster(worker)
    return _check_for_missing_shards(worker, cluster) if entry else _check_unregistered_worker(worker, cluster)


def _check_unregistered_worker(worker: Member, cluster: Metadata) -> Risk | None:
    # Citus 13.3 and 14.1 reset the group of a node that they remove, but leave its pg_dist_node.
    listed = (node.group for node in worker.metadata.nodes if node.endpoint == worker.endpoint)
    group = worker.metadata.group or next(listed, 0)
    registered = _find_primary(cluster, group)
    if registered and group != 0:
        address, port = split_endpoint(worker.endpoint)
        return Risk(
            "CITUS_NODE_ADDRESS_CHANGED",
            f"{worker.host} ({worker.endpoint}) holds the data of the node registered at {registered.endpoint}. "
            "If the host were added as a new node, the cluster would lose access to the shards on it.",
            "Correct citus_address and citus_port or, if the node has moved, run "
            f"SELECT citus_update_node({registered.id}, '{address}', {port}) on the coordinator first.",
        )
    # A worker that was drained and removed keeps its metadata, and may join again.
    is_foreign = group == 0 or worker.metadata.count_sole_copies(group)
    return _describe_worker_of_other_cluster(worker) if is_foreign else None


def _check_for_missing_shards(member: Member, cluster: Metadata) -> Risk | None:
    group = str(member.metadata.group)
    expected = set(cluster.placements.get(group, "").split())
    if cluster.is_rebalancing:
        # The nodes share no snapshot, so a shard may have moved between the queries.
        expected &= set(member.metadata.placements.get(group, "").split())
    missing = sorted(expected - set(member.metadata.shard_tables.split()), key=int)
    if not missing:
        return None
    return Risk(
        "CITUS_SHARDS_MISSING",
        f"{member.host} lacks {len(missing)} of its {len(expected)} shards, including {', '.join(missing[:5])}. "
        "Queries that need them fail.",
        RESTORE,
    )


def _describe_node_group_id_mismatch(member: Member, group: int) -> Risk:
    return Risk(
        "CITUS_NODE_IDENTITY_MISMATCH",
        f"{member.host} ({member.endpoint}) holds the data of node group {member.metadata.group} instead of group "
        f"{group}.",
        "Check for swapped addresses, inventory groups or data volumes; see docs/recovery/citus-recovery.md.",
    )


def _describe_worker_of_other_cluster(worker: Member) -> Risk:
    return Risk(
        "CITUS_NODE_FOREIGN",
        f"{worker.host} has Citus metadata that differs from the coordinator's, so it may belong to another cluster. "
        f"The worker holds {worker.metadata.count_sole_copies(worker.metadata.group)} shards for a coordinator at "
        f"{_find_coordinator_endpoint(worker.metadata)}.",
        "Correct the inventory, or delete the worker's data if it is obsolete; see docs/recovery/citus-recovery.md.",
    )
