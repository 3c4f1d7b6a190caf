"""What is wrong with a Redis Cluster of the inventory as a whole: its instances, where they stand, its risks."""

from __future__ import annotations

import collections

from ansible_collections.cistern.core.plugins.module_utils.host.claims.judge import literal
from ansible_collections.cistern.core.plugins.module_utils.host.codes import with_context
from ansible_collections.cistern.core.plugins.module_utils.host.endpoint import name_key
from ansible_collections.cistern.core.plugins.module_utils.redis import modes
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster import placement
from ansible_collections.cistern.core.plugins.plugin_utils.common.validation import integer, label_of
from ansible_collections.cistern.core.plugins.plugin_utils.redis import tls as redis_tls
from ansible_collections.cistern.core.plugins.plugin_utils.redis.instance import BUS

# Fewer cannot agree that one of them is gone.
FEWEST = 3
HIGHEST = 65535
# Milliseconds; a fork, a slow command or a neighbour on the processor takes some hundred.
SHORTEST_TIMEOUT = 1000


def problems(deployment, members, options):
    """Yield (refuse, sentence) about a cluster as a whole."""
    nodes, replicas = deployment["nodes"], deployment["replicas"]
    where = label_of(members[0], "redis_cluster_replicas")
    if replicas < 0:
        yield True, f"[VAR_OUT_OF_RANGE] {where}: must be 0 or more, not {replicas}"
        return
    yield from _instances(deployment, members, options)
    wanted = placement.count(len(nodes), replicas)
    if wanted < FEWEST:
        need = FEWEST * (replicas + 1)
        yield (
            True,
            f"[CLUSTER_TOO_FEW_PRIMARIES] {where}: {len(nodes)} instances with {_replicas(replicas)} of each "
            f"primary make {wanted} "
            f"primaries, which cannot agree on a failover; have {need} instances or more, or write fewer replicas",
        )
        return
    yield from _placed(nodes, wanted, replicas)
    settings = members[0].directives()
    if not settings.get("save") and settings.get("appendonly") not in (True, "yes"):
        yield (
            False,
            "[REDIS_PERSISTENCE_DISABLED] keeps nothing on disk (no save, no appendonly): "
            "a primary that starts again within cluster-node-timeout "
            "comes back empty, and its replicas copy that; keep a save point",
        )
    for text in too_short(integer(settings.get("cluster-node-timeout"), SHORTEST_TIMEOUT)):
        yield False, with_context(members[0].where("cluster-node-timeout")[0], text)
    ports = sorted({str(node["bus_port"]) for node in nodes if not node["guarded"]})
    # with TLS, nobody joins without a certificate of its CA (clusterAcceptHandler in src/cluster.c)
    if ports and not redis_tls.links(deployment["tls"]):
        yield (
            False,
            "[CLUSTER_BUS_UNPROTECTED] its bus has no password, "
            f"so whoever reaches port {' or '.join(ports)} of a node can join and take slots; "
            "write cistern_firewall: true, or keep that to its nodes yourself: docs/firewall.md",
        )
    machines = len({node["machine"] for node in nodes})
    if replicas == 0:
        yield (
            False,
            f"[CLUSTER_NO_REPLICAS] {where}: with 0, the loss of one of its {machines} machines is that of about "
            f"1/{machines} of the keys",
        )


def too_short(timeout):
    """Yield what is wrong with the milliseconds after which a primary that does not answer is taken for lost."""
    if timeout < SHORTEST_TIMEOUT:
        yield (
            f"[REDIS_FAILURE_TIMEOUT_SHORT] a primary that is busy for {timeout} ms would be taken for lost; "
            f"write {SHORTEST_TIMEOUT} or more"
        )


def _replicas(count):
    return f"{count} replica{'' if count == 1 else 's'}"


def _instances(deployment, members, options):
    """Yield (refuse, sentence) about one of them, each for itself."""
    for each, node in zip(members, deployment["nodes"]):
        settings, gone = each.directives(), each.values.get("redis_replace")
        if name_key(node["address"]) != "localhost" and literal(node["address"]) is None:
            yield (
                True,
                f"[CLUSTER_ADDRESS_NOT_IP] {each.where('redis_address')[0]}: "
                f"{each.name} is at the name {node['address']}, and nodes of a "
                "cluster know one another by addresses; write the address",
            )
        if node["bus_port"] > HIGHEST:
            yield (
                True,
                f"[CLUSTER_BUS_PORT_INVALID] {each.where('redis_port')[0]}: "
                f"the bus of {each.name} would have the port {node['bus_port']}, "
                f"10000 more than its own; write at most {HIGHEST - BUS}, or cluster-port (Redis 7.0)",
            )
        if integer(settings.get("databases"), 1) != 1:
            yield (
                True,
                f"[CLUSTER_MULTIPLE_DATABASES] {each.where('databases')[0]}: a cluster has database 0 alone; "
                "leave databases out, and give "
                "applications prefixes, or deployments of their own",
            )
        wants = integer(settings.get("min-replicas-to-write"), 0)
        if wants > deployment["replicas"]:
            yield (
                True,
                f"[REDIS_MIN_REPLICAS_UNSATISFIABLE] {each.where('min-replicas-to-write')[0]}: "
                f"{wants} is more than {_replicas(deployment['replicas'])} "
                "of each primary (redis_cluster_replicas): no write would ever be taken",
            )
        if gone and gone not in deployment["gone"]:
            yield (
                True,
                f"[CLUSTER_REPLACED_HOST_UNKNOWN] {each.where('redis_replace')[0]}: "
                f"{gone} is no other host of its group; write the host that "
                f"{each.name} takes the place of, or take the line out when that is done",
            )


def _placed(nodes, wanted, replicas):
    primaries = placement.primaries(nodes, wanted)
    machines = collections.Counter(node["machine"] for node in nodes if node["endpoint"] in primaries)
    machine, most = machines.most_common(1)[0]
    name = machine.split(" ")[0]
    if len(machines) < FEWEST:
        yield (
            True,
            f"[CLUSTER_TOO_FEW_MACHINES] its {wanted} primaries stand on {len(machines)} "
            f"machine{'s' if len(machines) > 1 else ''}, and without "
            f"{name} nobody could fail over; spread its hosts over {FEWEST} machines at least",
        )
        return
    if 2 * most >= wanted:
        yield (
            True,
            f"[CLUSTER_PRIMARIES_CONCENTRATED] {name} holds {most} of {wanted} primaries: "
            "without it nobody could fail over; spread its hosts",
        )
    follows = placement.replicas(nodes, primaries, replicas, {})
    hosts = {node["endpoint"]: node["host"] for node in nodes}
    for refuse, code, what, cure in (
        (True, "[CLUSTER_REPLICA_SAME_MACHINE]", "machine", "put hosts on more machines"),
        (False, "[CLUSTER_REPLICA_SAME_ZONE]", "zone", "put hosts into more zones (redis_zone)"),
    ):
        beside = placement.beside(nodes, follows, what)
        if beside:
            pairs = ", ".join(f"{hosts[replica]} of {hosts[primary]}" for replica, primary in beside[:4])
            share = round(100 * len({primary for _replica, primary in beside}) / wanted)
            yield (
                refuse,
                f"{code} a replica would stand in the {what} of its primary ({pairs}), whose loss would be that of "
                f"{share} % of the keys; {cure}",
            )
            return


def misplaced(instances):
    """Yield (refuse, sentence, names) about variables of a cluster where there is none."""
    for each in instances:
        if each.values.get("redis_replace") and not modes.of(each.mode()).has_slots:
            yield (
                True,
                f"[REDIS_REPLACE_NEEDS_CLUSTER] {each.where('redis_replace')[0]}: is for redis_mode: cluster; "
                "elsewhere add the new host, and take "
                "the old one out by playbooks/redis_remove.yml",
                [each.name],
            )
