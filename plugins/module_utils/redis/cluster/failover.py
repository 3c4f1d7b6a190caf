"""Manual failover in a Redis Cluster. With a reachable primary, no acknowledged write is lost."""

from __future__ import annotations

import time

from ...host.errors import Failed, Refused
from ...host.findings import Finding
from ...host.safety import Effect, Hazard, Risk
from . import gate, hazards
from .cluster_state import compute_slot_owners, select_reachable_nodes
from .contract import Have, Member
from .observe import ERRORS, Nodes

# Seconds per attempt, and their number. Redis aborts a manual failover and resumes writes after 5 s (src/cluster.h).
ATTEMPT_SECONDS, ATTEMPTS = 7, 4


def find_primary(have: Have, replica: str, hosts) -> str:
    """Return the endpoint of the primary that a cluster replica follows, or "" if the node is itself a primary.

    Raises Refused if the replica is unreachable. While the primary is reachable, any health problem in the cluster also
    raises Refused.
    """
    view = have["nodes"][replica]
    if not view["answers"]:
        raise Refused(Finding("CLUSTER_NODE_UNREACHABLE", f"{hosts[replica]} is unreachable ({view['why']})"))
    primary_id = view["knows"][view["id"]]["of"]
    if not primary_id:
        return ""
    # Match by node ID: nodes report IP addresses even if the inventory uses host names.
    endpoints = {each["id"]: endpoint for endpoint, each in select_reachable_nodes(have).items()}
    is_reachable = primary_id in endpoints
    primary = endpoints.get(primary_id) or (
        view["knows"][primary_id]["endpoint"] if primary_id in view["knows"] else ""
    )
    problems = gate.find_health_problems(have, hosts) if is_reachable else []
    if problems:
        raise Refused("; ".join(problems))
    return primary


def plan_takeover(have: Have, replica: str, primary: str) -> list[dict]:
    """Return a list with the CLUSTER FAILOVER step that promotes `replica`.

    `primary` is the endpoint of its current primary. If it is "", the node is already a primary and the list is empty.
    In the step, `how` is FORCE or TAKEOVER if the primary is unreachable, otherwise "".
    """
    view = have["nodes"][replica]
    responds = view["knows"][view["id"]]["of"] in {each["id"] for each in select_reachable_nodes(have).values()}
    return (
        [{"do": "fail over", "at": replica, "of": primary, "how": "" if responds else choose_force_or_takeover(have)}]
        if primary
        else []
    )


def _find_risks_of_failover(step, want, have):
    replica, primary = want["hosts"][step["at"]], want["hosts"].get(step["of"])
    yield from hazards.find_risk_of_promoting_incomplete_replica(step, have, replica)
    if step["how"]:
        yield Risk(
            f"[CLUSTER_PRIMARY_UNREACHABLE] the primary of {replica} ({primary or 'address unknown'}) does not "
            f"respond. A forced failover loses the writes that have not reached {replica}.",
            "Bring the primary back, or wait for the automatic failover, which requires a majority of the primaries.",
            primary or want["name"],
        )


STEP_HAZARDS = {"fail over": Hazard(Effect.DESTROYS_DATA, _find_risks_of_failover)}


def warn_if_primaries_share_machine(have: Have, members: list[Member], replica: str, primary: str) -> list[str]:
    """Return a warning if, after the failover, one machine would run at least half of the cluster's primaries."""
    serving = {name for name in compute_slot_owners(select_reachable_nodes(have).values()) if name}
    primaries = {endpoint for endpoint, view in select_reachable_nodes(have).items() if view["id"] in serving} - {
        primary
    } | {replica}
    machines = {each["endpoint"]: each["machine"] for each in members}
    colocated = [endpoint for endpoint in primaries if machines.get(endpoint) == machines[replica]]
    if 2 * len(colocated) < len(primaries):
        return []
    return [
        f"[CLUSTER_PRIMARIES_COLOCATED] {machines[replica].split()[0]} now hosts {len(colocated)} of {len(primaries)} "
        "primaries. If that machine fails, the remaining primaries have no majority to authorize a failover. The next "
        "run of playbooks/redis.yml moves a primary to another machine"
    ]


def choose_force_or_takeover(have: Have) -> str:
    """Return FORCE if a majority of the primaries can vote on a failover, otherwise TAKEOVER.

    https://redis.io/docs/latest/commands/cluster-failover/
    """
    views = select_reachable_nodes(have)
    primaries = {name for name in compute_slot_owners(views.values()) if name}
    return "FORCE" if 2 * len(primaries & {view["id"] for view in views.values()}) > len(primaries) else "TAKEOVER"


def promote_replica(nodes: Nodes, replica: str, primary: str, how="") -> None:
    """Promote a replica and wait until the roles have changed. Raises Failed.

    If the primary is down, `how` is from choose_force_or_takeover(). CLUSTER FAILOVER returns OK as soon as it has
    started, so the roles are polled.
    """
    for _attempt in range(ATTEMPTS):
        if _read_role(nodes, replica) != "master":
            nodes.command(replica, "CLUSTER", "FAILOVER", *filter(None, [how]))
        until = time.monotonic() + ATTEMPT_SECONDS
        while time.monotonic() < until:
            if _read_role(nodes, replica) == "master" and (how or _read_role(nodes, primary) != "master"):
                return
            time.sleep(0.02)
    raise Failed(
        Finding(
            "CLUSTER_FAILOVER_FAILED",
            f"{nodes.hosts[replica]} did not take over from {nodes.hosts.get(primary, primary)} "
            f"in {ATTEMPTS} attempts; see its log",
        )
    )


def fail_over_to_best_replica(deployment, passwords) -> None:
    """Fail over from the local primary (`deployment["me"]`) to its most up-to-date replica. Raises Failed."""
    nodes = Nodes(deployment["nodes"], passwords)
    views = {endpoint: view for endpoint, view in nodes.query_all_nodes()["nodes"].items() if view["answers"]}
    me = deployment["me"]
    replicas = [
        endpoint
        for endpoint, view in views.items()
        if view["knows"][view["id"]]["of"] == views[me]["id"]
        and view["linked"]
        and not view["syncs"]
        and not hazards.lacks_keys_of_primary(view, views[me])
        and not hazards.would_exceed_maxmemory_if_promoted(view, views[me])
    ]
    if not replicas:
        raise Failed(
            Finding(
                "CLUSTER_NO_FAILOVER_CANDIDATE",
                f"cannot fail over: {nodes.hosts[me]} has no synchronized replica that "
                "has its keys and enough maxmemory for them",
            )
        )
    promote_replica(nodes, max(replicas, key=lambda endpoint: views[endpoint]["offset"]), me)


def _read_role(nodes: Nodes, endpoint: str) -> str:
    try:
        return nodes.command(endpoint, "ROLE")[0]
    except ERRORS:
        return ""
