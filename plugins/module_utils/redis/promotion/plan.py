"""Plan the promotion of a deployment that follows an external primary (source). Does no I/O."""

from __future__ import annotations

import math
from collections.abc import Iterator

from ...host.endpoint import Endpoint
from ...host.errors import Refused
from ...host.findings import Finding
from .. import replica_sync, topology, write_block
from ..write_block import Block
from . import steps
from .spec import PromotionSpec, PromotionState
from .steps import PromotionStep

SHUTDOWN_ORDER = "stop and disable its Sentinels first, then its replicas, and then the primary"


def plan_promotion(spec: PromotionSpec, state: PromotionState) -> list[PromotionStep]:
    """Return the steps in order. Raises Refused."""
    if obstacle := next(_find_obstacles(spec, state), None):
        raise Refused(obstacle)
    planned: list[PromotionStep] = [
        steps.RetireReplica(endpoint, value) for endpoint, value in state.source_replicas.items() if value is not None
    ]
    if state.can_pause:
        # If the follower does not catch up, the source's clients notice only a delay.
        planned += [steps.PauseWrites(steps.SHORT_PAUSE_SECONDS), steps.CatchUp()]
    if state.source_min_replicas is not None:
        planned.append(steps.RejectWrites(state.source_min_replicas))
    elif state.can_pause:
        planned.append(steps.PauseWrites(steps.LONG_PAUSE_SECONDS))
    if not state.source.problem:
        # On a stalled host, the short pause may have expired meanwhile.
        planned.append(steps.CatchUp())
    planned.append(steps.Promote(spec.deployment.hosts[state.follower]))
    replicas = [endpoint for endpoint, each in state.view.nodes.items() if each.is_replica]
    if replicas:
        planned.append(steps.RecordOnReplicas(replicas))
    if spec.monitor and state.sentinels:
        planned.append(steps.EnableFailover(monitor=spec.monitor, sentinels=state.sentinels, replicas=replicas))
    return planned


def _find_obstacles(spec: PromotionSpec, state: PromotionState) -> Iterator[Finding]:
    node = state.node
    host = spec.deployment.hosts[state.follower]
    if node.source != spec.source.endpoint:
        problem = f"{host} follows another server than {spec.source}"
        yield Finding("PROMOTION_NOT_FOLLOWING", problem, "Run cistern.core.redis first")
    if state.source.problem and not state.source.is_unreachable:
        yield state.source.problem
    if not state.source.is_primary:
        yield Finding(
            "PROMOTION_SOURCE_IS_REPLICA",
            f"{spec.source} is a replica, so pausing it would not stop the writes",
            "Put its primary in redis_external_primary, and run cistern.core.redis first",
        )
    if (block := write_block.identify(state.source_min_replicas)) in (Block.RESTORE, Block.SWITCHOVER):
        problem = f"a {block.name.lower()} has blocked writes on {spec.source}"
        yield Finding("PROMOTION_SOURCE_BUSY", problem, "Complete that operation first")
    if node.is_loading or not (state.source.problem or node.is_link_up):
        problem = f"{host} has not synchronized with {spec.source}"
        yield Finding("PROMOTION_NOT_IN_SYNC", problem, "See its log, and rerun when cistern.core.doctor shows the lag")
    if state.source.problem:
        yield from _find_newer_replicas(spec, state)
        return
    problems = replica_sync.find_replication_problems(spec.deployment, state.view, state.follower, behind=math.inf)
    if len(state.view.nodes) - 1 - len(problems) < state.min_replicas:
        yield Finding(
            "REDIS_TOO_FEW_REPLICAS",
            f"{host} would reject writes, because min-replicas-to-write is {state.min_replicas}"
            + "".join(f"; {each.problem}" for each in problems),
            "Run cistern.core.redis first",
        )


def _find_newer_replicas(spec: PromotionSpec, state: PromotionState) -> Iterator[Finding]:
    """A follower that has restarted without its source has only its data files."""
    node = state.node
    hosts = spec.deployment.hosts
    for endpoint, each in state.view.nodes.items():
        is_newer = each.offset > node.offset if each.replication_id == node.replication_id else each.keys > node.keys
        if each.is_replica and each.is_loading and not each.is_syncing:
            problem = f"{hosts[endpoint]} is loading its data, which may be newer than that of {hosts[state.follower]}"
            yield Finding("PROMOTION_REPLICA_NEWER", problem, "Rerun when it has finished")
        elif each.is_replica and not each.is_link_up and is_newer:
            yield Finding(
                "PROMOTION_REPLICA_NEWER",
                f"{hosts[endpoint]} ({each.keys} keys) has newer data than {hosts[state.follower]} ({node.keys} keys)",
                f"Stop Redis on {hosts[state.follower]}, run REPLICAOF NO ONE on {hosts[endpoint]}, remove "
                "redis_external_primary and run cistern.core.redis",
            )


def advise(spec: PromotionSpec, state: PromotionState) -> list[str]:
    """Return the state in which the promotion leaves the source, and how to move its clients."""
    if state.source_min_replicas is not None:
        old = _describe_rejection(spec, state.source_min_replicas)
    elif state.can_pause:
        old = (
            f"{spec.source} stays paused, so writes to it wait and are never acknowledged. Do not restart it, but "
            f"{SHUTDOWN_ORDER}; or, to roll back, run CLIENT UNPAUSE on it."
        )
    elif state.source.problem:
        old = (
            f"{spec.source} was not reached, and accepts writes when it returns. Keep its clients away until you have "
            f"run CONFIG SET {steps.MIN_REPLICAS} {Block.OPERATOR.value} and CONFIG REWRITE on it and on its replicas, "
            f"or {SHUTDOWN_ORDER}. See docs/redis/two-sites.md."
        )
    else:
        old = f"{spec.source} is not paused, and any further write to it is lost. Now {SHUTDOWN_ORDER}."
    return [old, *_advise_restore(spec, state.node), _advise_clients(spec, state.follower)]


def advise_again(spec: PromotionSpec, view: topology.View, min_replicas: int) -> list[str]:
    """Like advise(), after the promotion. `min_replicas` is the source's current value, or 0 if it is unknown."""
    if write_block.is_retired(min_replicas):
        old = _describe_rejection(spec, min_replicas)
    else:
        old = (
            f"{spec.source} may accept writes, which this deployment does not receive. Unless you have moved the "
            f"clients back, {SHUTDOWN_ORDER}. "
            "If the promotion paused it, only a restart or CLIENT UNPAUSE ends the pause."
        )
    primaries = [endpoint for endpoint, each in view.nodes.items() if each.is_primary]
    if len(primaries) != 1:
        return [old]
    return [old, *_advise_restore(spec, view.nodes[primaries[0]]), _advise_clients(spec, primaries[0])]


def _advise_restore(spec: PromotionSpec, node: topology.NodeState) -> Iterator[str]:
    if backup := steps.find_backup_to_restore(spec, node):
        yield (
            f"{spec.deployment.name} has {node.keys} keys, but backup {backup.id} has {backup.keys}. To recover them, "
            f"run {steps.format_restore_command(spec, backup)} before you move the clients."
        )


def _describe_rejection(spec: PromotionSpec, previous: int) -> str:
    return (
        f"{spec.source} is retired: it rejects writes, and serves reads with old data. If Cistern manages it, see "
        f"docs/redis/two-sites.md. Otherwise {SHUTDOWN_ORDER}; or, to roll back, run CONFIG SET "
        f"{steps.MIN_REPLICAS} {write_block.remove(previous)} and CONFIG REWRITE on it and on its replicas."
    )


def describe_gaps(state: PromotionState, unsaved: list[str]) -> Iterator[str]:
    """Yield a warning for each event that would end the write block of the source's site."""
    remedy = "Run cistern.core.redis on that site now, or shut it down"
    if missed := [endpoint for endpoint, value in state.source_replicas.items() if value is None]:
        problem = f"the login cannot block the replicas at {', '.join(missed)}, which accept writes after a failover"
        yield str(Finding("PROMOTION_REPLICA_NOT_BLOCKED", problem, remedy))
    if unsaved:
        problem = f"CONFIG REWRITE failed at {', '.join(unsaved)}, so a restart ends the write block there"
        yield str(Finding("PROMOTION_BLOCK_NOT_SAVED", problem, remedy))


def _advise_clients(spec: PromotionSpec, primary: str) -> str:
    deployment = spec.deployment
    nodes = deployment.sentinels or [node for node in deployment.nodes if node.endpoint == primary]
    new = ", ".join(str(Endpoint(node.address, node.port)) for node in nodes)
    if deployment.sentinels:
        new = f"the Sentinels {new} (master name {deployment.monitor_name})"
    elif not deployment.traits.linked:
        new = f"{nodes[0].host} port {nodes[0].port}"
    advice = f"Point the clients at {new} with this deployment's login, or run cistern.core.app_env."
    if spec.is_local and not deployment.traits.linked:
        return (
            f"{advice} The server listens only on loopback. For clients on other machines, add its address to "
            "redis_bind and run cistern.core.redis."
        )
    return advice
