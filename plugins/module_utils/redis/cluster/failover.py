"""A replica of a Redis Cluster takes the part of its primary: coordinated by both, no acknowledged write lost."""

from __future__ import annotations

import time

from ansible_collections.cistern.core.plugins.module_utils.host.errors import Failed, Refused
from ansible_collections.cistern.core.plugins.module_utils.host.safety import Effect, Hazard, Risk
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster import gate, hazards
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.contract import Have, Member
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.observe import ERRORS, Nodes
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.shape import answering, owners

# The server gives an attempt up after 5 s (manual failover timeout in src/cluster.h), and lets writes go on.
ATTEMPT, ATTEMPTS = 7, 4


def primary_of(have: Have, replica: str, hosts) -> str:
    """Return the endpoint whose part a replica is to take, '' where it is primary itself.

    Raises Refused if the primary responds and the cluster is degraded.
    """
    view = have["nodes"][replica]
    if not view["answers"]:
        raise Refused(f"[CLUSTER_NODE_UNREACHABLE] {hosts[replica]} does not answer ({view['why']})")
    name = view["knows"][view["id"]]["of"]
    if not name:
        return ""
    # by its id: where instances are known by names, nodes still tell addresses of one another
    there = {each["id"]: endpoint for endpoint, each in answering(have).items()}
    answers = name in there
    primary = there.get(name) or (view["knows"][name]["endpoint"] if name in view["knows"] else "")
    wrong = gate.problems(have, hosts) if answers else []
    if wrong:
        raise Refused("; ".join(wrong))
    return primary


def plan_takeover(have: Have, replica: str, primary: str) -> list[dict]:
    """Return the step that replaces `primary`, the result of primary_of(). `how` is the option of CLUSTER FAILOVER."""
    view = have["nodes"][replica]
    responds = view["knows"][view["id"]]["of"] in {each["id"] for each in answering(have).values()}
    return (
        [{"do": "fail over", "at": replica, "of": primary, "how": "" if responds else forced(have)}] if primary else []
    )


def _assess_lost_primary(step, want, _have):
    if step["how"]:
        replica, primary = want["hosts"][step["at"]], want["hosts"].get(step["of"])
        yield Risk(
            f"[CLUSTER_PRIMARY_UNREACHABLE] the primary of {replica} ({primary or 'address unknown'}) does not "
            f"respond. A forced failover loses the writes that have not reached {replica}.",
            "Bring the primary back, or wait for the automatic failover, which requires a majority of the primaries.",
            primary or want["name"],
        )


STEP_HAZARDS = {"fail over": Hazard(Effect.DESTROYS_DATA, _assess_lost_primary)}


def crowded(have: Have, members: list[Member], replica: str, primary: str) -> list[str]:
    """Return a sentence where the machine of the replica has half of the primaries afterwards."""
    serving = {name for name in owners(answering(have).values()) if name}
    present = {endpoint for endpoint, view in answering(have).items() if view["id"] in serving} - {primary} | {replica}
    machines = {each["endpoint"]: each["machine"] for each in members}
    here = [endpoint for endpoint in present if machines.get(endpoint) == machines[replica]]
    if 2 * len(here) < len(present):
        return []
    return [
        f"[CLUSTER_PRIMARIES_COLOCATED] {machines[replica].split()[0]} has {len(here)} of {len(present)} primaries "
        "now: without it nobody could fail over. The next run of playbooks/redis.yml hands one of them over to "
        "another machine"
    ]


def forced(have: Have) -> str:
    """Return how a replica takes over from a primary that is gone: with the votes of the others, or where most of them
    are gone, without.

    https://redis.io/docs/latest/commands/cluster-failover/
    """
    views = answering(have)
    primaries = {name for name in owners(views.values()) if name}
    return "FORCE" if 2 * len(primaries & {view["id"] for view in views.values()}) > len(primaries) else "TAKEOVER"


def take_over(nodes: Nodes, replica: str, primary: str, how="") -> None:
    """Make the replica at an endpoint the primary, and the present one its replica. Raises Failed.

    `how` is what forced() says, where the primary is gone. OK is the answer to a beginning: who is what says each of
    the two itself.
    """
    for _attempt in range(ATTEMPTS):
        if _role(nodes, replica) != "master":
            nodes.command(replica, "CLUSTER", "FAILOVER", *filter(None, [how]))
        until = time.monotonic() + ATTEMPT
        while time.monotonic() < until:
            if _role(nodes, replica) == "master" and (how or _role(nodes, primary) != "master"):
                return
            time.sleep(0.02)
    raise Failed(
        f"[CLUSTER_FAILOVER_FAILED] {nodes.hosts[replica]} did not take over from {nodes.hosts.get(primary, primary)} "
        f"in {ATTEMPTS} attempts; its log says why"
    )


def hand_over(deployment, passwords) -> None:
    """Let a replica take over from the instance `me` of a deployment: the one that has most of its data."""
    nodes = Nodes(deployment["nodes"], passwords)
    views = {endpoint: view for endpoint, view in nodes.observe()["nodes"].items() if view["answers"]}
    me = deployment["me"]
    replicas = [
        endpoint
        for endpoint, view in views.items()
        if view["knows"][view["id"]]["of"] == views[me]["id"]
        and view["linked"]
        and not view["syncs"]
        and not hazards.is_too_small(view, views[me])
    ]
    if not replicas:
        raise Failed(
            f"[CLUSTER_NO_FAILOVER_CANDIDATE] {nodes.hosts[me]} has no synchronized replica with enough maxmemory"
        )
    take_over(nodes, max(replicas, key=lambda endpoint: views[endpoint]["offset"]), me)


def _role(nodes: Nodes, endpoint: str) -> str:
    try:
        return nodes.command(endpoint, "ROLE")[0]
    except ERRORS:
        return ""
