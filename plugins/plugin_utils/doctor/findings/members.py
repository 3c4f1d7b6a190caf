"""What is wrong with who belongs to a Redis Cluster, and with how its nodes reach one another. Pure."""

import collections
import typing

from ansible_collections.cistern.core.plugins.module_utils.host.claims.judge import literal
from ansible_collections.cistern.core.plugins.module_utils.host.codes import text_of
from ansible_collections.cistern.core.plugins.module_utils.host.endpoint import Endpoint
from ansible_collections.cistern.core.plugins.module_utils.host.errors import Refused
from ansible_collections.cistern.core.plugins.module_utils.redis import modes
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster import shape
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster import slots as redis_slots
from ansible_collections.cistern.core.plugins.plugin_utils.doctor.context import cli, hosts_text, knock

FAILED = {"fail", "fail?"}
# In seconds: an answer on the bus takes milliseconds.
PATIENCE = 1


class Cluster(typing.NamedTuple):
    """A deployment with slots as its nodes see it together.

    `views` are what its nodes say by their endpoints, `hosts` the inventory host of each endpoint that is declared,
    `lost` the ids of those that do not run, and `foreign` has for a host that is no part of it why.
    """

    name: str
    want: dict
    views: dict
    hosts: dict
    now: shape.Shape
    lost: set
    foreign: dict

    def host(self, name):
        """Return the host of a node by its id, or its endpoint where the inventory lacks it."""
        endpoint = self.now.endpoints.get(name) or self.now.strangers.get(name, name)
        return self.hosts.get(endpoint, endpoint)

    def unserved(self):
        """Return {the id of who served them, or None: slots} of those that nobody serves."""
        found = collections.defaultdict(list)
        for slot, owner in enumerate(self.now.owner):
            if owner is None or owner in self.lost:
                found[owner].append(slot)
        return found


def clusters(case):
    """Yield each cluster of which a node reported what it sees."""
    for name, deployment in case.want["deployments"].items():
        if not modes.of_deployment(deployment).has_slots:
            continue
        hosts = {node["endpoint"]: node["host"] for node in deployment["nodes"]}
        views: dict[str, typing.Any] = {}
        foreign = {}
        for endpoint, host in hosts.items():
            state = case.reported(host, "redis") or {}
            views[endpoint] = {"answers": bool(state.get("node")), "why": state.get("why", ""), **state.get("node", {})}
        while answering := shape.answering({"nodes": views}):
            try:
                now = shape.shape(deployment, {"nodes": views})
            except Refused as error:
                # whom it is about comes first; the others are judged without it
                named = [each for each in answering if text_of(error).startswith(f"{hosts[each]} ")]
                endpoint = (named or [*answering])[0]
                foreign[hosts[endpoint]] = str(error)
                views[endpoint] = {"answers": False, "why": ""}
                continue
            # one that nobody could ask may serve all the same
            lost = now.gone | {now.ids.get(endpoint) for endpoint, host in hosts.items() if _is_down(case, host)}
            yield Cluster(name, deployment, answering, hosts, now, lost, foreign)
            break


def _is_down(case, host):
    state = case.reported(host, "redis")
    return bool(state) and state["unit"]["active"] != "active"


def server(case, host):
    return case.want["hosts"][host]["redis"]


def is_on(case, host, setting):
    return (case.reported(host, "redis") or {}).get("config", {}).get(setting) == "yes"


def has_open_bus(case, node):
    """Whether others reach the bus of a node that answers: by the rules that are loaded, and by what it runs with."""
    host = node["host"]
    guarded = (case.reported(host, "machine") or {}).get("guarded", [])
    answers = (case.reported(host, "redis") or {}).get("config")
    return bool(answers) and node["bus_port"] not in guarded and not is_on(case, host, "tls-cluster")


def judge(case):
    """Yield findings."""
    for cluster in clusters(case):
        for host, why in cluster.foreign.items():
            fix = cli(server(case, host), "cluster nodes")
            yield case.found("cluster-foreign", host, f"{why}.", {}, fix)
        yield from _strangers(case, cluster)
        yield from _apart(case, cluster)
        yield from _unreached(case, cluster)
        yield from _failed(case, cluster)
        yield from _endpoints(case, cluster)
        yield from _open(case, cluster)


def _strangers(case, cluster):
    """Members that the inventory lacks: those that are there, and those that are only remembered."""
    first, *_others = cluster.views
    nodes = " ".join(str(Endpoint(*endpoint.rsplit(" ", 1))) for endpoint in cluster.views)
    for each in shape.strangers(cluster.want, {"nodes": cluster.views}):
        if each.id in cluster.now.endpoints or _is_silent(cluster, each):
            continue
        follows = cluster.now.of.get(each.id)
        evidence = {
            "node": f"{each.id} at {each.endpoint}",
            "follows": cluster.host(follows) if follows else "",
            "serves": redis_slots.shown(each.slots) if each.slots else "",
        }
        # all within a minute, or those that know it still bring it back; redis-cli --cluster would show it the password
        options = case.want["hosts"].get(cluster.hosts[first], {}).get("redis", {}).get("options", [])
        command = " ".join(["redis-cli", *options, f"-u redis{'s' * ('--tls' in options)}://$node"])
        fix = f"for node in {nodes}; do {command} cluster forget {each.id}; done"
        if each.lost:
            message = f"The nodes of {cluster.name} still count in one that is gone, and that the inventory lacks."
            yield case.found("cluster-node-gone", cluster.hosts[first], message, evidence, fix)
        else:
            message = f"{cluster.name} has a node that is not in the inventory: {each.endpoint}."
            if each.slots:
                evidence["recovery"] = (
                    "CLUSTER FORGET would make the keys in its slots unavailable. If the node is yours, add it to "
                    "the inventory. playbooks/redis_remove.yml can then move its slots and remove it."
                )
                fix = cli(server(case, cluster.hosts[first]), "cluster nodes")
            yield case.found("cluster-stranger", cluster.hosts[first], message, evidence, fix)


def _is_silent(cluster, stranger):
    """Whether it may be a declared node that does not answer, whose address is a name: the others know its number."""
    return any(
        endpoint not in cluster.now.ids and not literal(address) and stranger.endpoint.endswith(f" {port}")
        for endpoint in cluster.hosts
        for address, _sep, port in [endpoint.rpartition(" ")]
    )


def _apart(case, cluster):
    for endpoint in cluster.now.apart:
        message = f"The node is no member of {cluster.name}: the others do not know it, or it does not know them."
        yield case.found("cluster-apart", cluster.hosts[endpoint], message, {}, case.play("redis"))


def _unreached(case, cluster):
    """A node that serves and whose bus others do not reach; one that is down is a finding of its own.

    It need not be failed for them: as long as it reaches them itself, they hear of it.
    """
    ports = {node["endpoint"]: node["bus_port"] for node in cluster.want["nodes"]}
    # one that is cut off says more of itself than of the others
    views = {endpoint: view for endpoint, view in cluster.views.items() if view["ok"]} or cluster.views
    for endpoint, host in cluster.hosts.items():
        name = cluster.now.ids.get(endpoint)
        if (
            case.serves(host, "redis") is False
            or endpoint in cluster.now.apart
            # they look for it elsewhere
            or _elsewhere(cluster, endpoint)
        ):
            continue
        without = {
            cluster.hosts[each]: FAILED & set(known["flags"])
            for each, view in views.items()
            if each != endpoint and (known := view["knows"].get(name)) and _is_deaf(view, name, known)
        }
        if without:
            [first, *_others], flags = without, sorted(set().union(*without.values()))
            evidence = {"not reached by": hosts_text(without), "flags": hosts_text(flags)}
            message = f"Others do not reach the bus of {host}, port {ports[endpoint]}, and the server runs."
            fix = knock(f"{endpoint.rsplit(' ', 1)[0]} {ports[endpoint]}")
            yield case.found("cluster-bus-blocked", first, message, evidence, fix)


def _is_deaf(view, name, known):
    return not known["linked"] or FAILED & set(known["flags"]) or view["unanswered"].get(name, 0) > PATIENCE


def _failed(case, cluster):
    """Nodes that refuse their clients; where slots are missing that is a finding, and this may follow from it."""
    refuse = [
        cluster.hosts[endpoint]
        for endpoint, view in cluster.views.items()
        if not view["ok"] and endpoint not in cluster.now.apart
    ]
    lacks = bool(cluster.unserved())
    failed = [host for host in refuse if not (lacks and is_on(case, host, "cluster-require-full-coverage"))]
    if failed:
        message = f"{hosts_text(failed)} of {cluster.name} refuse{'s' * (len(failed) == 1)} all clients (CLUSTERDOWN)."
        evidence = {"serve": hosts_text(each for each in map(cluster.hosts.get, cluster.views) if each not in refuse)}
        fix = cli(server(case, failed[0]), "cluster info")
        yield case.found("cluster-down", failed[0], message, evidence, fix)


def _endpoints(case, cluster):
    for endpoint in cluster.views:
        announced = _elsewhere(cluster, endpoint)
        if announced:
            message = "The node announces another address than that of the inventory, and clients are sent there."
            evidence = {"announced": announced, "inventory": endpoint}
            yield case.found("cluster-address", cluster.hosts[endpoint], message, evidence, case.play("redis"))


def _elsewhere(cluster, endpoint):
    """Return where the others take a node to be if that is not where it is. A name is each client's to resolve."""
    name = cluster.now.ids.get(endpoint)
    others = [view["knows"] for other, view in cluster.views.items() if other != endpoint]
    known = collections.Counter(knows[name]["endpoint"] for knows in others if name in knows)
    announced = known.most_common(1)[0][0] if known else endpoint
    return announced if announced != endpoint and literal(endpoint.rsplit(" ", 1)[0]) else ""


def _open(case, cluster):
    """The bus has no password: it is open until a firewall or certificates keep it to the nodes."""
    is_open = {node["host"]: has_open_bus(case, node) for node in cluster.want["nodes"]}
    plain = [host for host in (cluster.hosts[endpoint] for endpoint in cluster.views) if is_open[host]]
    if plain:
        message = f"The bus of {cluster.name} has no password: who reaches it can join, and take slots."
        ports = sorted({each["bus_port"] for each in cluster.want["nodes"]})
        members = sorted({each["address"] for each in cluster.want["nodes"]})
        evidence = {"ports": hosts_text(map(str, ports)), "to be reached by": hosts_text(members)}
        yield case.found("cluster-bus-open", plain[0], message, evidence, "nft list ruleset")
