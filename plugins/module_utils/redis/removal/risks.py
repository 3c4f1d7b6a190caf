"""Assess whether removing a Redis instance or Sentinel would lose data, block writes or end a failover service."""

from __future__ import annotations

import shlex
from collections.abc import Iterator

from ...host.safety import Risk
from .. import data_files, data_sets
from ..topology import Deployment, NodeState
from .spec import RemovalSpec, RemovalState


def find_risks_of_removal(spec: RemovalSpec, state: RemovalState) -> Iterator[Risk]:
    if spec.deployment:
        yield from _find_risk_of_removing_last_copy(spec, spec.deployment, state)
        yield from _find_risk_of_removing_required_replica(spec, spec.deployment, state)
    for name in state.monitors:
        if name not in spec.monitors:
            yield Risk(
                "SENTINEL_REMOVAL_HAS_MONITORS",
                f"The removal would stop a Sentinel that also monitors {name}, which is not in the inventory.",
                f"Move that monitor to another Sentinel, then run `SENTINEL REMOVE {shlex.quote(name)}` on this one.",
            )


def describe_data_missing_on_primary(state: RemovalState) -> str:
    """If the instance has data that its primary lacks, return the amount on the instance, such as "120 keys"."""
    server, stored, primary = state.server, state.stored, state.primary
    if not primary:
        return ""
    if server:
        data = data_sets.build_from_server_state(server)
    elif stored and state.is_running:
        return "an unknown number of keys (it does not respond)"
    else:
        data = data_sets.build_from_data_files(stored or data_files.DataFiles(), "unknown")
    return str(data) if data.has_data and not _is_data_on_primary(primary, data) else ""


def _is_data_on_primary(primary: NodeState, data: data_sets.DataSet) -> bool:
    """Whether the primary already has an instance's data. Unrelated or diverged histories are compared by key count."""
    if not primary.is_reachable:
        return False
    is_inherited = data.replication_id == primary.previous_id and data.offset < primary.fork_offset
    if data.replication_id == primary.replication_id or is_inherited:
        return not data_sets.lacks_most_keys_of(primary, data)
    may_lack_keys = data_sets.may_lack_most_keys(data_sets.build_from_server_state(primary), data)
    return primary.keys >= max(1, data.keys) and not may_lack_keys


def _find_risk_of_removing_last_copy(spec: RemovalSpec, deployment: Deployment, state: RemovalState) -> Iterator[Risk]:
    server, primary, amount = state.server, state.primary, describe_data_missing_on_primary(state)
    if not primary or not amount:
        return
    upstream = str(server.upstream).split()[0] if server and server.is_link_up and not primary.is_reachable else ""
    if upstream and upstream not in [node.address for node in deployment.nodes]:
        yield Risk(
            "REDIS_REMOVAL_PRIMARY_LEAVES",
            f"{spec.host or spec.unit} is a replica of {upstream}, which is being removed too or is not a member of "
            f"{deployment.name}.",
            "Switch over to a remaining member first: run cistern.core.redis_switchover "
            f"-e cistern_target={deployment.name} -e redis_switchover_to=<host>.",
            spec.host or deployment.name,
        )
    else:
        others = f"its primary has {primary.keys} keys" if primary.is_reachable else "no primary responds"
        yield Risk(
            "REDIS_REMOVAL_LAST_COPY",
            f"{spec.host or spec.unit} may hold data that no other instance of the deployment {deployment.name} has. "
            f"This instance has {amount}, and {others}.",
            "Repair the deployment with cistern.core.redis first. A confirmed removal keeps the data files.",
            spec.host or deployment.name,
        )


def _find_risk_of_removing_required_replica(
    spec: RemovalSpec, deployment: Deployment, state: RemovalState
) -> Iterator[Risk]:
    if state.server and state.server.is_link_up and state.remaining_replicas < state.required_replicas:
        yield Risk(
            "REDIS_REMOVAL_BLOCKS_WRITES",
            f"Without {spec.host or spec.unit}, the primary of {deployment.name} would reject writes: "
            f"min-replicas-to-write is {state.required_replicas}, and {state.remaining_replicas} of the remaining "
            "replicas are connected.",
            "Repair the remaining replicas, or lower that setting, with cistern.core.redis first.",
            spec.host or deployment.name,
        )
