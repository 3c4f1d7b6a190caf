"""Plan the steps that make a cluster's nodes match the inventory. Does no I/O."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

from ...host.errors import Refused
from ...host.findings import Finding, Severity
from ...host.formatting import format_pg_size
from ..shard_moves import WaitForMoves, find_blockers
from ..state import COORDINATOR, ClusterState, LocalNode, NodeState
from .spec import NodesSpec
from .steps import (
    ActivateNode,
    AddNode,
    AllowShards,
    DisallowShards,
    Drain,
    DrainAndRebalance,
    NodesStep,
    Rebalance,
    RemoveNode,
    RemoveUnreachableNode,
    SetCoordinatorAddress,
    WaitForMetadata,
)

# Allow for indexes, and for a shard being copied before the original is deleted.
MARGIN = 1.2


def plan_node_changes(spec: NodesSpec, state: ClusterState, check_mode: bool = False) -> list[NodesStep]:
    """Return the ordered steps that add, drain and remove nodes to match the inventory. Raises Refused."""
    _validate_requested_nodes(spec, state)
    hosts, coordinator = spec.hosts, spec.coordinator.endpoint
    known = {endpoint: node for endpoint, node in state.nodes.items() if node.group != 0}
    leaving = [node.endpoint for node in spec.nodes if node.state == "absent" or not node.shards]
    drained = [endpoint for endpoint in leaving if endpoint in state.nodes and state.shards[endpoint].count]
    absent = [node.endpoint for node in spec.absent]
    dead = [endpoint for endpoint in absent if endpoint in known and _is_empty_and_unreachable(endpoint, state)]
    replaced = [endpoint for endpoint in known if _can_rejoin_as_new_worker(endpoint, state)]
    known = {endpoint: node for endpoint, node in known.items() if endpoint not in replaced}
    # These come first, because Citus rejects other changes while a node is unreachable.
    steps: list[NodesStep] = [RemoveUnreachableNode(hosts.get(each, each), each) for each in dead + replaced]
    registered = next((endpoint for endpoint, node in state.nodes.items() if node.group == 0), None)
    if any(node.active and not node.synced for node in known.values()):
        steps.append(WaitForMetadata())
    if registered != coordinator:
        steps.append(SetCoordinatorAddress(coordinator, registered))
    had_shards, has_shards = _accepts_shards(state), _will_coordinator_accept_shards(spec, state)
    steps += _plan_present_workers(spec, known, drained, had_shards and not has_shards)
    steps += [DisallowShards(hosts[each], each) for each in drained if known[each].should_have_shards]
    steps += _plan_shard_moves(spec, state, steps, drained)
    steps += [RemoveNode(hosts[each], each) for each in absent if each in known and each not in dead]
    if has_shards and not had_shards:
        steps.append(AllowShards(spec.coordinator.host, coordinator))
    if steps and state.job and not isinstance(steps[0], WaitForMoves):
        steps.insert(0, WaitForMoves())
    if steps and (problems := _find_problems_blocking_plan(spec, state, steps, drained, check_mode)):
        raise Refused(*problems)
    return steps


def _accepts_shards(state: ClusterState) -> bool:
    """Whether the coordinator accepts shards. citus_set_coordinator_host() registers one that does not."""
    return any(node.should_have_shards for node in state.nodes.values() if node.group == 0)


def _will_coordinator_accept_shards(spec: NodesSpec, state: ClusterState) -> bool:
    """A coordinator accepts shards until it gets its first worker. While it has workers, the operator decides."""
    workers = {endpoint for endpoint, node in state.nodes.items() if node.group != 0}
    if not spec.present and workers <= {node.endpoint for node in spec.absent}:
        return True
    return _accepts_shards(state) and bool(workers)


def _plan_present_workers(
    spec: NodesSpec, known: Mapping[str, NodeState], drained: list[str], relieves_coordinator: bool
) -> Iterator[NodesStep]:
    for node in spec.present:
        found = known.get(node.endpoint)
        if not found:
            yield AddNode(node.host, node.endpoint, node.group, relieves_coordinator and node == spec.present[0])
        elif not found.active:
            yield ActivateNode(node.host, node.endpoint)
        allows_shards = not found or found.should_have_shards
        if node.shards != allows_shards and node.endpoint not in drained:
            yield (AllowShards if node.shards else DisallowShards)(node.host, node.endpoint)


def _is_empty_and_unreachable(endpoint: str, state: ClusterState) -> bool:
    return not state.probes[endpoint].reachable and not state.shards[endpoint].count


def _can_rejoin_as_new_worker(endpoint: str, state: ClusterState) -> bool:
    """Whether a wiped Citus worker can rejoin as a new node without data loss, because it had only reference tables."""
    node, metadata = state.nodes[endpoint], state.metadata
    if not node.active or endpoint not in metadata or not metadata[endpoint].has_never_joined:
        return False
    return not state.shards[endpoint].count and not metadata[COORDINATOR].count_sole_copies(node.group)


def _validate_requested_nodes(spec: NodesSpec, state: ClusterState) -> None:
    if state.local.group != 0:
        problem = f"this server is a worker (group {state.local.group}); nodes must be managed on the coordinator"
        raise Refused(Finding("CITUS_NOT_COORDINATOR", problem))
    if state.local.port != spec.coordinator.port:
        raise Refused(
            Finding(
                "CITUS_COORDINATOR_PORT_MISMATCH",
                f"this server listens on port {state.local.port}, but the coordinator is configured with port "
                f"{spec.coordinator.port}; correct one of them",
            )
        )
    endpoints = [spec.coordinator.endpoint, *(node.endpoint for node in spec.nodes)]
    if twice := sorted({endpoint for endpoint in endpoints if endpoints.count(endpoint) > 1}):
        raise Refused(
            Finding("CITUS_ENDPOINT_DUPLICATE", f"two nodes have the same address and port: {', '.join(twice)}")
        )


def _plan_shard_moves(
    spec: NodesSpec, state: ClusterState, steps: Sequence[NodesStep], drained: list[str]
) -> list[NodesStep]:
    """Return the steps that move shards, or a wait step if a rebalance job is already running.

    After the wait, the module plans again.
    """
    has_shards = any(shards.count for shards in state.shards.values())
    changes_membership = any(isinstance(step, (AddNode, AllowShards, DisallowShards)) for step in steps)
    rebalances = spec.rebalance and has_shards and bool(changes_membership or state.moves or state.job)
    if not drained and not rebalances:
        return []
    if state.job and not changes_membership:
        return [WaitForMoves()]
    if not drained:
        return [Rebalance(), WaitForMoves()]
    size = sum(state.shards[endpoint].bytes or 0 for endpoint in drained)
    drain = DrainAndRebalance if spec.rebalance else Drain
    return [drain([spec.hosts[endpoint] for endpoint in drained], size), WaitForMoves()]


def _find_problems_blocking_plan(
    spec: NodesSpec, state: ClusterState, steps: Sequence[NodesStep], drained: list[str], check_mode: bool
) -> list[Finding]:
    """Return the problems that prevent the planned Citus node changes from being applied."""
    ignored = {step.endpoint for step in steps if isinstance(step, RemoveUnreachableNode)}
    if check_mode:
        # The playbook has not installed these new nodes yet.
        ignored |= {each for each, probe in state.probes.items() if each not in state.nodes and not probe.extension}
    unusable = _find_unusable_nodes(spec, state, drained)
    problems = [problem for endpoint, problem in unusable.items() if endpoint not in ignored]
    if any(isinstance(step, (Drain, Rebalance)) for step in steps) and not problems:
        problems += find_blockers(state, spec.shard_transfer_mode, spec.hosts)
    if drained:
        problems += [*_check_disk_space(spec, state, drained), *_check_drain_onto_new_groups(spec, steps, drained)]
    return problems


def _check_drain_onto_new_groups(spec: NodesSpec, steps: Sequence[NodesStep], drained: list[str]) -> list[Finding]:
    """Return an error for each new Patroni group that would receive shards. Its standbys start after the drain."""
    added = [step.endpoint for step in steps if isinstance(step, AddNode)]
    leaving = ", ".join(spec.hosts[endpoint] for endpoint in drained)
    return [
        Finding(
            "CITUS_DRAIN_TARGET_HAS_NO_STANDBY",
            f"shards would move from {leaving} to {node.host}, whose new group has no standby yet; add the new group "
            "first, and drain in a separate run",
        )
        for node in spec.nodes
        if node.members and node.shards and node.endpoint in added
    ]


def _find_unusable_nodes(spec: NodesSpec, state: ClusterState, drained: list[str]) -> dict[str, Finding]:
    """Return {endpoint: problem} for the nodes that are unreachable, lack Citus or are new with another version."""
    hosts, found = spec.hosts, {}
    for endpoint, probe in state.probes.items():
        host = hosts.get(endpoint, endpoint)
        if not probe.reachable:
            loss = (
                f", and it holds the only copy of {state.shards[endpoint].count} shards" if endpoint in drained else ""
            )
            found[endpoint] = Finding("CITUS_NODE_UNREACHABLE", f"{host} is unreachable ({probe.error}){loss}")
        elif probe.extension is None:
            found[endpoint] = Finding(
                "CITUS_EXTENSION_MISSING",
                f"{host} lacks the citus extension in this database; run CREATE EXTENSION citus there",
            )
        elif endpoint not in state.nodes and probe.extension != state.local.extension:
            found[endpoint] = Finding(
                "CITUS_NODE_VERSION_MISMATCH",
                f"{host} has Citus {probe.extension}, but the coordinator has {state.local.extension}; install the "
                "same version on both",
            )
    return found


def _check_disk_space(spec: NodesSpec, state: ClusterState, drained: list[str]) -> Iterator[Finding]:
    """Yield an error for each node that lacks the disk space for its share of the drained shards."""
    hosts, staying = spec.hosts, [node.endpoint for node in spec.present if node.shards]
    leaving = ", ".join(hosts[endpoint] for endpoint in drained)
    receivers = [
        endpoint
        for endpoint, node in state.nodes.items()
        if endpoint in staying or (node.group == 0 and node.should_have_shards)
    ]
    receivers += [endpoint for endpoint in staying if endpoint not in state.nodes]
    if not receivers:
        yield Finding(
            "CITUS_NO_DRAIN_TARGET",
            f"cannot drain a node: {leaving} {'hold' if len(drained) > 1 else 'holds'} shards, but no other node can "
            "receive them; add a worker first",
        )
        return
    sizes = [state.shards[each].bytes if each in state.shards else 0 for each in [*receivers, *drained]]
    known_sizes = [size for size in sizes if size is not None]
    if len(known_sizes) < len(sizes):
        return
    share = sum(known_sizes) / len(receivers)
    for endpoint, used in zip(receivers, known_sizes):
        needs, free = (share - used) * MARGIN, spec.free_bytes.get(endpoint)
        if free is not None and needs > free:
            yield Finding(
                "CITUS_DISK_SPACE_INSUFFICIENT",
                f"{hosts.get(endpoint, endpoint)} has {format_pg_size(free)} free, but needs about "
                f"{format_pg_size(needs)} for the shards of {leaving}",
                "Add disk space or another worker first",
            )


def collect_node_warnings(spec: NodesSpec, state: ClusterState) -> list[Finding]:
    """Return warnings about nodes that are not in the inventory, are unusable, or hold no shards."""
    hosts = spec.hosts
    found = [
        Finding(
            "CITUS_NODE_NOT_IN_INVENTORY",
            f"node {endpoint}, with {state.shards[endpoint].count} shards, is not in the inventory; add its host to "
            "the inventory",
            "To remove the node, also set `citus_node_state: absent` for that host",
            severity=Severity.WARNING,
        )
        for endpoint, node in state.nodes.items()
        if endpoint not in hosts and node.group != 0
    ]
    found += [problem.as_warning() for problem in _find_unusable_nodes(spec, state, []).values()]
    registered = [node for node in spec.present if node.endpoint in state.nodes]
    idle = [node.host for node in registered if node.shards and not state.shards[node.endpoint].count]
    if idle and any(shards.count for shards in state.shards.values()) and not spec.rebalance:
        problem = (
            f"no shards are on {', '.join(idle)} yet; run cistern.core.citus_rebalance to move existing shards there"
        )
        found.append(Finding("CITUS_NODE_HAS_NO_SHARDS", problem, severity=Severity.WARNING))
    return found


def predict_nodes_after_plan(spec: NodesSpec, state: ClusterState) -> dict[str, NodeState]:
    """Return the expected node states after all steps have run."""
    nodes = {endpoint: node for endpoint, node in state.nodes.items() if node.group != 0}
    nodes |= {node.endpoint: NodeState(None, should_have_shards=node.shards) for node in spec.present}
    for node in spec.absent:
        nodes.pop(node.endpoint, None)
    has_shards = _will_coordinator_accept_shards(spec, state)
    return nodes | {spec.coordinator.endpoint: NodeState(0, should_have_shards=has_shards)}


def format_nodes(nodes: Mapping[str, NodeState], hosts: Mapping[str, str]) -> str:
    """Format node states for a diff, one node per line."""
    return "".join(
        f"{hosts.get(endpoint, endpoint)} {endpoint}: {'coordinator' if node.group == 0 else 'worker'}"
        f"{'' if node.active else ', inactive'}{', may hold shards' if node.should_have_shards else ''}\n"
        for endpoint, node in sorted(nodes.items())
    )


def make_empty_cluster_state(spec: NodesSpec) -> ClusterState:
    """Return a placeholder state with no nodes or shards, for planning a Citus cluster that does not exist yet."""
    return ClusterState(local=LocalNode("", 0, spec.coordinator.port))
