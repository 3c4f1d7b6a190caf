"""Switch one shard of a Redis Cluster over to its replica. Other shards are not affected."""

from __future__ import annotations

from collections.abc import Callable

from ...host import safety
from ...host.errors import Failed
from ...host.findings import Finding, format_all
from ..cluster import failover, gate
from ..cluster.observe import Nodes
from .apply import Incomplete
from .spec import SwitchoverResult, SwitchoverSpec

FORCED = Finding(
    "CLUSTER_FAILOVER_FORCED",
    "To recover the previous primary's last writes, copy its data directory before that node rejoins the cluster. On "
    "rejoining, it becomes a replica and its data is overwritten.",
)


def switch_over_shard(spec: SwitchoverSpec, check_mode: bool, begin_changes: Callable[[], None]) -> SwitchoverResult:
    """Raises Refused, Failed and connection.ERRORS."""
    nodes = Nodes(spec.deployment.nodes, [spec.password])
    replica = next(endpoint for endpoint, host in nodes.hosts.items() if host == spec.to)
    state = nodes.query_all_nodes()
    primary = failover.find_primary(state, replica, nodes.hosts)
    steps = failover.plan_takeover(state, replica, primary, nodes.hosts, spec.deployment.name)
    is_forced = bool(safety.refuse_unconfirmed_risks(steps, None, state, spec.confirm))
    for step in [] if check_mode else steps:
        begin_changes()
        try:
            step.apply(nodes)
        except Failed as error:
            raise Incomplete(Finding.from_error("SWITCHOVER_FAILED", error), [str(step)]) from error
        if not is_forced:
            gate.wait_until_healthy(nodes, leaving=state.nodes.keys() - state.reachable.keys())
    machines = {endpoint: spec.machines.get(host, host) for endpoint, host in nodes.hosts.items()}
    notes = failover.warn_if_primaries_share_machine(state, machines, replica, primary) if primary else []
    return SwitchoverResult(
        bool(steps), [str(step) for step in steps], spec.to, format_all([*notes, FORCED] if is_forced else notes)
    )
