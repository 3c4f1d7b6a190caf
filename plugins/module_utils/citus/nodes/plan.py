"""Plan the steps that make a cluster's nodes match the inventory. Does no I/O."""

from ...host.errors import Refused
from ...host.findings import Finding
from ...host.formatting import format_pg_size
from ..cluster import COORDINATOR, find_shard_move_blockers, format_endpoint
from ..contract import NodeState
from ..membership import count_shards_only_on_group, has_never_joined_cluster
from .contract import Have, Step, Want, Worker

# Allow for indexes, and for a shard being copied before the original is deleted.
MARGIN = 1.2
FREE = "citus_node_free_bytes"


def plan_node_changes(want: Want, have: Have) -> list[Step]:
    """Return the ordered steps that add, drain and remove nodes to match the inventory. Raises Refused."""
    _validate_requested_nodes(want, have)
    coordinator = format_endpoint(want["coordinator"])
    known = {endpoint: node for endpoint, node in have["nodes"].items() if node["group"] != 0}
    drained = [
        format_endpoint(node)
        for node in _list_nodes_to_drain(want, have)
        if have["shards"][format_endpoint(node)]["count"]
    ]
    absent = [format_endpoint(node) for node in _list_workers_to_remove(want)]
    dead = [endpoint for endpoint in absent if endpoint in known and _is_empty_and_unreachable(endpoint, have)]
    replaced = [endpoint for endpoint in known if _can_rejoin_as_new_worker(endpoint, have)]
    known = {endpoint: node for endpoint, node in known.items() if endpoint not in replaced}
    # These come first, because Citus rejects other changes while a node is unreachable.
    steps: list[Step] = [{"do": "forget", "endpoint": endpoint} for endpoint in dead + replaced]
    registered = next((endpoint for endpoint, node in have["nodes"].items() if node["group"] == 0), None)
    if any(node["active"] and not node["synced"] for node in known.values()):
        steps.append({"do": "sync"})
    if registered != coordinator:
        steps.append({"do": "coordinator", "endpoint": coordinator, "was": registered})
    for node in _list_workers_to_keep(want):
        endpoint = format_endpoint(node)
        if endpoint not in known:
            steps.append({"do": "add", "endpoint": endpoint})
        elif not known[endpoint]["active"]:
            steps.append({"do": "activate", "endpoint": endpoint})
        allows_shards = known.get(endpoint, {"takes": True})["takes"]
        if node["shards"] != allows_shards and endpoint not in drained:
            steps.append({"do": "drain" if allows_shards else "take_shards", "endpoint": endpoint})
    steps += [{"do": "drain", "endpoint": endpoint} for endpoint in drained if known[endpoint]["takes"]]
    steps += _plan_shard_moves(want, have, steps, drained)
    steps += [{"do": "remove", "endpoint": each} for each in absent if each in known and each not in dead]
    if steps and have["job"] and steps[0]["do"] != "wait":
        steps.insert(0, {"do": "wait"})
    problems = _find_problems_blocking_plan(want, have, steps, drained)
    if problems:
        raise Refused(*problems)
    return steps


def _list_workers_to_keep(want: Want) -> list[Worker]:
    return [node for node in want["nodes"] if node["state"] == "present"]


def _list_workers_to_remove(want: Want) -> list[Worker]:
    return [node for node in want["nodes"] if node["state"] == "absent"]


def _list_nodes_to_drain(want: Want, have: Have) -> list[Worker]:
    """Return the registered Citus nodes whose shards must all be moved to other nodes."""
    nodes = [node for node in want["nodes"] if node["state"] == "absent" or not node["shards"]]
    return [node for node in nodes if format_endpoint(node) in have["nodes"]]


def _is_empty_and_unreachable(endpoint, have: Have):
    return not have["answers"][endpoint]["ok"] and not have["shards"][endpoint]["count"]


def _can_rejoin_as_new_worker(endpoint, have: Have):
    """Whether a wiped Citus worker can rejoin as a new node without data loss, because it had only reference tables."""
    node, metadata = have["nodes"][endpoint], have["metadata"]
    if not node["active"] or endpoint not in metadata or not has_never_joined_cluster(metadata[endpoint]):
        return False
    return not have["shards"][endpoint]["count"] and not count_shards_only_on_group(
        metadata[COORDINATOR], node["group"]
    )


def _validate_requested_nodes(want: Want, have: Have):
    if have["group"] != 0:
        raise Refused(
            Finding(
                "CITUS_NOT_COORDINATOR",
                f"this server is a worker (group {have['group']}); nodes must be managed on the coordinator",
            )
        )
    if have["port"] != want["coordinator"]["port"]:
        raise Refused(
            Finding(
                "CITUS_COORDINATOR_PORT_MISMATCH",
                f"this server listens on port {have['port']}, but the coordinator is "
                f"configured with port {want['coordinator']['port']}; correct one of them",
            )
        )
    endpoints = [format_endpoint(want["coordinator"]), *[format_endpoint(node) for node in want["nodes"]]]
    twice = sorted({endpoint for endpoint in endpoints if endpoints.count(endpoint) > 1})
    if twice:
        raise Refused(
            Finding("CITUS_ENDPOINT_DUPLICATE", f"two nodes have the same address and port: {', '.join(twice)}")
        )


def _plan_shard_moves(want: Want, have: Have, steps: list[Step], drained) -> list[Step]:
    """Return the steps that move shards, or a wait step if a rebalance job is already running.

    After the wait, the module plans again.
    """
    has_shards = any(answer["count"] for answer in have["shards"].values())
    changes_membership = any(step["do"] in ("add", "take_shards", "drain") for step in steps)
    rebalance = want["rebalance"] and has_shards and bool(changes_membership or have["uneven"] or have["job"])
    if not drained and not rebalance:
        return []
    if have["job"] and not changes_membership:
        return [{"do": "wait"}]
    move: Step = {
        "do": "move",
        "off": drained,
        "bytes": sum(have["shards"][endpoint]["bytes"] or 0 for endpoint in drained),
        "rebalance": want["rebalance"],
    }
    return [move, {"do": "wait"}]


def _find_problems_blocking_plan(want: Want, have: Have, steps: list[Step], drained) -> list[str]:
    """Return the problems that prevent the planned Citus node changes from being applied."""
    if not steps:
        return []
    forgotten = [step["endpoint"] for step in steps if step["do"] == "forget"]
    problems = [
        text for text, is_fatal in _check_node_reachability_and_version(want, have, drained, forgotten) if is_fatal
    ]
    if any(step["do"] == "move" for step in steps) and not problems:
        problems += find_shard_move_blockers(have, want["shard_transfer_mode"], map_endpoints_to_hosts(want))
    if drained:
        problems += _check_disk_space(want, have, drained) + _check_drain_onto_new_groups(want, steps, drained)
    return problems


def _check_drain_onto_new_groups(want: Want, steps: list[Step], drained) -> list[str]:
    """Return a message for each new Patroni group that would receive shards. Its standbys start after the drain."""
    added = [step["endpoint"] for step in steps if step["do"] == "add"]
    leaving = ", ".join(map_endpoints_to_hosts(want)[endpoint] for endpoint in drained)
    return [
        f"[CITUS_DRAIN_TARGET_HAS_NO_STANDBY] shards would move from {leaving} to {node['host']}, whose new group has "
        "no standby yet; add the new group first, and drain in a separate run"
        for node in want["nodes"]
        if node["members"] and node["shards"] and format_endpoint(node) in added
    ]


def _check_node_reachability_and_version(want: Want, have: Have, drained, forgotten):
    """Yield (message, is_fatal) for each node that is unreachable, lacks Citus or has another Citus version.

    In check mode, the first two problems are not fatal for a new node, because the playbook has not installed it yet.
    """
    hosts = map_endpoints_to_hosts(want)
    for endpoint, answer in have["answers"].items():
        if endpoint in forgotten:
            continue
        new = endpoint not in have["nodes"]
        host = hosts.get(endpoint, endpoint)
        if not answer["ok"]:
            lost = (
                f", and it holds the only copy of {have['shards'][endpoint]['count']} shards"
                if endpoint in drained
                else ""
            )
            yield (
                f"[CITUS_NODE_UNREACHABLE] {host} is unreachable ({answer['message']}){lost}",
                not (new and want["check"]),
            )
        elif answer["extension"] is None:
            yield (
                f"[CITUS_EXTENSION_MISSING] {host} lacks the citus extension in this database; run CREATE EXTENSION "
                "citus there",
                not (new and want["check"]),
            )
        elif new and answer["extension"] != have["extension"]:
            yield (
                f"[CITUS_NODE_VERSION_MISMATCH] {host} has Citus {answer['extension']}, but the coordinator has "
                f"{have['extension']}; install the same version on both",
                True,
            )


def _check_disk_space(want: Want, have: Have, drained):
    """Return a message for each node that lacks the disk space for its share of the drained shards."""
    hosts, staying = (
        map_endpoints_to_hosts(want),
        {format_endpoint(node) for node in _list_workers_to_keep(want) if node["shards"]},
    )
    receivers = [
        endpoint
        for endpoint, node in have["nodes"].items()
        if endpoint in staying or (node["group"] == 0 and node["takes"])
    ]
    receivers += [endpoint for endpoint in staying if endpoint not in have["nodes"]]
    if not receivers:
        leaving = ", ".join(hosts[endpoint] for endpoint in drained)
        operation = "hold" if len(drained) > 1 else "holds"
        return [
            f"[CITUS_NO_DRAIN_TARGET] cannot drain a node: {leaving} {operation} shards, but no other node can receive "
            "them; add a worker first"
        ]
    sizes = [have["shards"][each]["bytes"] if each in have["shards"] else 0 for each in [*receivers, *drained]]
    total = [each for each in sizes if each is not None]
    if len(total) < len(sizes):
        return []
    share, problems = sum(total) / len(receivers), []
    for endpoint, used in zip(receivers, total):
        needs, free = (share - used) * MARGIN, want["free_bytes"].get(endpoint)
        if free is not None and needs > free:
            problems.append(
                f"[CITUS_DISK_SPACE_INSUFFICIENT] {hosts.get(endpoint, endpoint)} has {format_pg_size(free)} "
                "free, but needs "
                f"about {format_pg_size(needs)} for the shards of {', '.join(hosts[each] for each in drained)}"
            )
    return problems


def map_endpoints_to_hosts(want: Want) -> dict[str, str]:
    """Map each node's "address port" to its inventory host name."""
    return {format_endpoint(node): node["host"] for node in [want["coordinator"], *want["nodes"]]}


def collect_node_warnings(want: Want, have: Have) -> list[str]:
    """Return warnings about nodes that are not in the inventory, are unusable or hold no shards yet."""
    hosts, found = map_endpoints_to_hosts(want), []
    unusable = list(_check_node_reachability_and_version(want, have, [], []))
    for endpoint, node in have["nodes"].items():
        if endpoint not in hosts and node["group"] != 0:
            found.append(
                f"[CITUS_NODE_NOT_IN_INVENTORY] node {endpoint}, with {have['shards'][endpoint]['count']} shards, is "
                "not in the inventory; add its host to the inventory. To remove the node, also set "
                "`citus_node_state: absent` for that host"
            )
    found += [text for text, _is_fatal in unusable]
    idle = [
        hosts[format_endpoint(node)]
        for node in _list_workers_to_keep(want)
        if node["shards"]
        and format_endpoint(node) in have["nodes"]
        and not have["shards"][format_endpoint(node)]["count"]
    ]
    if idle and any(answer["count"] for answer in have["shards"].values()) and not want["rebalance"]:
        found.append(
            f"[CITUS_NODE_HAS_NO_SHARDS] no shards are on {', '.join(idle)} yet; run playbooks/citus_rebalance.yml to "
            "move existing shards there"
        )
    return found


def describe_step(step: Step, hosts) -> str:
    """Describe a planned node change for the operator. `hosts` is {endpoint: inventory name}."""
    host = hosts.get(step.get("endpoint"), step.get("endpoint"))
    if step["do"] == "coordinator":
        return f"[CITUS_COORDINATOR_SET_ADDRESS] set the coordinator's address to {step['endpoint']}" + (
            f" (was {step['was']})" if step["was"] else ""
        )
    if step["do"] == "move":
        off = f"move every shard off {', '.join(hosts[each] for each in step['off'])} ({format_pg_size(step['bytes'])})"
        if not step["off"]:
            return "[CITUS_REBALANCE_START] rebalance the shards"
        if step["rebalance"]:
            return f"[CITUS_NODE_DRAIN_AND_REBALANCE] {off} and rebalance the shards of the remaining nodes"
        return f"[CITUS_NODE_DRAIN] {off}"
    return {
        "add": f"[CITUS_NODE_ADD] add {host} to the cluster",
        "activate": f"[CITUS_NODE_ACTIVATE] activate {host}",
        "sync": "[CITUS_METADATA_WAIT] wait for metadata to sync to all nodes",
        "take_shards": f"[CITUS_NODE_ALLOW_SHARDS] allow shards on {host} again",
        "drain": f"[CITUS_NODE_DISALLOW_SHARDS] stop placing new shards on {host}",
        "wait": "[CITUS_MOVE_WAIT] wait for the shard moves to finish",
        "remove": f"[CITUS_NODE_REMOVE] remove {host}",
        "forget": f"[CITUS_NODE_REMOVE_UNREACHABLE] remove {host}, which holds no shards and is unreachable or empty",
    }[step["do"]]


def predict_node_states_after_plan(want: Want, have: Have) -> dict[str, NodeState]:
    """Return the expected node states after all steps have run."""
    nodes = {endpoint: node for endpoint, node in have["nodes"].items() if node["group"] != 0}
    for node in _list_workers_to_keep(want):
        nodes[format_endpoint(node)] = {"group": None, "active": True, "synced": True, "takes": node["shards"]}
    for node in _list_workers_to_remove(want):
        nodes.pop(format_endpoint(node), None)
    takes = next((node["takes"] for node in have["nodes"].values() if node["group"] == 0), False)
    nodes[format_endpoint(want["coordinator"])] = {"group": 0, "active": True, "synced": True, "takes": takes}
    return nodes


def format_nodes(nodes, hosts):
    """Format node states for a diff, one node per line."""
    return "".join(
        f"{hosts.get(endpoint, endpoint)} {endpoint}: {'coordinator' if node['group'] == 0 else 'worker'}"
        f"{'' if node['active'] else ', inactive'}{', may hold shards' if node['takes'] else ''}\n"
        for endpoint, node in sorted(nodes.items())
    )


def make_empty_cluster_state(want: Want) -> Have:
    """Return a placeholder state with no nodes or shards, for planning a Citus cluster that does not exist yet."""
    return {
        "extension": "",
        "group": 0,
        "port": want["coordinator"]["port"],
        "nodes": {},
        "metadata": {},
        "job": None,
        "answers": {},
        "shards": {},
        "bare": [],
        "local": {"name": "", "ok": True, "message": "", "extension": "", "wal_level": "logical"},
        "uneven": 0,
    }
