"""The deployments of an inventory: what instances and Sentinels make them up, and what is wrong with the whole."""

from ansible_collections.cistern.core.plugins.module_utils.host.codes import with_context
from ansible_collections.cistern.core.plugins.module_utils.host.endpoint import connectable, name_key
from ansible_collections.cistern.core.plugins.module_utils.redis import modes
from ansible_collections.cistern.core.plugins.module_utils.redis.topology import endpoint_key
from ansible_collections.cistern.core.plugins.plugin_utils.common.due import due
from ansible_collections.cistern.core.plugins.plugin_utils.common.validation import integer
from ansible_collections.cistern.core.plugins.plugin_utils.redis import ciphers as redis_ciphers
from ansible_collections.cistern.core.plugins.plugin_utils.redis import clusters as redis_clusters
from ansible_collections.cistern.core.plugins.plugin_utils.redis import tls as redis_tls

LOOPBACK = ("127.0.0.1", "::1")


def deployments(instances, sentinel_hosts, options):
    """Return {name: {name, monitor, mode, tls, quorum, initial, initial_primary, nodes, sentinels}}.

    `tls` is the level of redis/tls.py that a run brings it to, `clients` whether they are asked for certificates, in
    the words of tls-auth-clients. A cluster has what redis/clusters.py adds.

    `sentinel_hosts` are the hosts of the group redis_sentinel. A deployment that none of them monitors has its
    Sentinels on its own machines, one on each.
    """
    declared, members_of = {}, by_deployment(instances)
    watching = _watching(instances, sentinel_hosts, members_of, options)
    levels = redis_tls.levels(members_of, watching)
    for name, members in members_of.items():
        first, level = members[0], levels[name]
        primary = first.values.get("redis_initial_primary") or first.name
        nodes = [
            _reached(each, level, _port(each, "redis_announce_port", "redis_port", options), each.tls_port(options))
            for each in members
        ]
        declared[name] = {
            "name": name,
            "monitor": str(first.values.get("redis_sentinel_master_name") or name),
            "mode": first.get("redis_mode", options),
            "tls": level,
            "clients": redis_tls.clients(members),
            "initial_primary": primary,
            "initial": next((node["endpoint"] for node in nodes if node["host"] == primary), None),
            "nodes": nodes,
            "sentinels": [],
            "quorum": 0,
            **redis_clusters.declared(members, nodes, options),
        }
    for name, hosts in watching.items():
        declared[name]["sentinels"] = [
            _reached(
                each,
                levels[name],
                _port(each, "redis_sentinel_announce_port", "redis_sentinel_port", options),
                each.sentinel_tls_port(options),
            )
            for each in hosts
        ]
        quorum = integer(members_of[name][0].values.get("redis_sentinel_quorum"), 0)
        declared[name]["quorum"] = quorum or len(hosts) // 2 + 1
    for name, members in members_of.items():
        if levels[name] != redis_tls.OFF:
            declared[name]["tls_endpoints"] = _tls_endpoints(members, watching.get(name, []), options)
            declared[name]["tls_settings"] = redis_ciphers.shared(members[0])
    return declared


def _tls_endpoints(members, sentinel_hosts, options):
    """Return every place at which a deployment speaks TLS; behind one on the loopback stands whose that is."""
    doors = [(each, each.tls_port(options), each.bind()) for each in members]
    doors += [(each, each.sentinel_tls_port(options), each.sentinel_bind()) for each in sentinel_hosts]
    found = set()
    for each, port, addresses in doors:
        for address in {*map(connectable, [each.address(), *addresses]), *LOOPBACK}:
            own = [str(each.address())] if address in LOOPBACK else []
            found.add(" ".join([endpoint_key(address, port), *own]))
    return sorted(found)


def _watching(instances, sentinel_hosts, members_of, options):
    """Return {deployment: hosts whose Sentinels monitor it}.

    A host of redis_sentinel monitors the deployments that it names, or else those on its machine, or else all. Any
    other deployment uses the Sentinels of its own machines. A machine has one Sentinel for all of its deployments.
    """
    monitored = [
        name for name, members in members_of.items() if modes.of(members[0].get("redis_mode", options)).has_sentinels
    ]
    owners: dict = {}
    for each in instances:
        if modes.of(each.get("redis_mode", options)).has_sentinels:
            owners.setdefault(each.machine, each)
    machines = {name: dict.fromkeys(each.machine for each in members_of[name]) for name in monitored}
    local: dict = {}
    for name in monitored:
        for machine in machines[name]:
            local.setdefault(machine, []).append(name)
    dedicated: dict = {}
    for each in sentinel_hosts:
        names = each.values.get("redis_sentinel_deployments") or local.get(each.machine) or monitored
        for name in set(map(str, names)):
            dedicated.setdefault(name, []).append(each)
    return {
        name: dedicated.get(name) or [owners[machine] for machine in machines[name] if machine in owners]
        for name in monitored
    }


def list_members(instances, declared):
    """Return {deployment: {instances, sentinels}} with host names, including the instances that are being removed."""
    return {
        name: {
            "instances": [each.name for each in members],
            "sentinels": [each["host"] for each in declared.get(name, {}).get("sentinels", [])],
        }
        for name, members in by_deployment(instances).items()
    }


def linked(declared):
    """Return those whose instances have to reach one another."""
    return {name: each for name, each in declared.items() if modes.of_deployment(each).linked}


def sentinels(declared):
    """Return {host: {address, port, deployments}} of the hosts that run a Sentinel."""
    found: dict = {}
    for name, deployment in declared.items():
        for each in deployment["sentinels"]:
            entry = {"address": each["address"], "port": each["port"], "deployments": []}
            found.setdefault(each["host"], entry)["deployments"].append(name)
    return found


def split_removed(instances, sentinel_hosts, names, options):
    """Return what stays, {instances, watchers, deployments}, and what leaves, {instances, sentinels}, without `names`.

    These are inventory hosts or deployments. A host that another one replaces stays no more, either, and is nobody's
    to stop. A Sentinel leaves its machine where nobody needs it there.
    """
    before = deployments(instances, sentinel_hosts, options)
    whole = [before[name] for name in names if name in before]
    named = {*names, *(node["host"] for each in whole for node in each["nodes"])}
    gone = named | redis_clusters.replaced(instances)
    staying: dict = {
        "instances": [each for each in instances if each.name not in gone],
        "sentinel_hosts": [each for each in sentinel_hosts if each.name not in gone or whole],
    }
    staying["deployments"] = deployments(staying["instances"], staying["sentinel_hosts"], options)
    for deployment in staying["deployments"].values():
        if modes.of_deployment(deployment).has_slots:
            leaving = [node for node in before[deployment["name"]]["nodes"] if node["host"] in gone]
            # a new host may have the address of the one that it replaces
            there = {node["endpoint"] for node in deployment["nodes"]}
            deployment["leaving"] = [node for node in leaving if node["endpoint"] not in there]
            deployment["gone"] = [node["host"] for node in leaving]
        if deployment["initial_primary"] in gone:
            # its first day is over
            first = deployment["nodes"][0]
            deployment.update(initial_primary=first["host"], initial=first["endpoint"])
    machines = {each.name: each.machine for each in [*instances, *sentinel_hosts]}
    needed = {machines[host] for host in sentinels(staying["deployments"])}
    return staying, {
        "instances": {
            node["host"]: {**node, "deployment": deployment["name"], "monitor": deployment["monitor"]}
            for deployment in before.values()
            for node in deployment["nodes"]
            if node["host"] in named
        },
        "sentinels": [host for host in sentinels(before) if machines[host] not in needed],
    }


def validate_target(variable, value, declared, hosts=False, modes=None):
    """Yield what is wrong with the name that a verb was given: of a deployment or, with `hosts`, of a host of one."""
    known = [name for name, deployment in declared.items() if modes is None or deployment["mode"] in modes]
    known += [node["host"] for name in known for node in declared[name]["nodes"]] if hosts else []
    if value not in known:
        what = "a deployment or a host of one" if hosts else "a deployment"
        problem = f"[REDIS_TARGET_UNKNOWN] there is none called {value}" if value else "[VAR_MISSING] is missing"
        example = f"-e {variable}={next(iter(known), 'cache')}"
        yield with_context(variable, f"{problem}; write {what}, such as {example} ({', '.join(known)})")
    elif known.count(value) > 1 and len(declared[value]["nodes"]) > 1:
        yield (
            f"[REDIS_TARGET_AMBIGUOUS] {variable}: {value} is a deployment and one of its hosts; "
            "give that host another name in the inventory"
        )


def rotated_in_part(value, declared, applications, playing):
    """Yield what is wrong where a run has some of those who share a password, and not all.

    `applications` are {host: the deployment it uses, or none where there is one alone}. Who shares a Sentinel shares
    its password, and the Sentinel has that of each deployment.
    """
    serves = {host: [name or next(iter(declared), None)] for host, name in applications.items()}
    for name, deployment in declared.items():
        for each in [*deployment["nodes"], *deployment["sentinels"]]:
            serves.setdefault(each["host"], []).append(name)
    hosts = {host: {"due": host in playing or value in names, "shares": names} for host, names in serves.items()}
    missing = [host for host in due(hosts) if host not in playing]
    if missing:
        yield (
            f"[REDIS_ROTATION_PARTIAL] redis_rotate: --limit leaves out {', '.join(missing)}, "
            "and passwords change for all who share "
            "them; leave it out, or add these"
        )


def find_split_by_serial(declared, batch, playing):
    """Yield an error for each deployment whose members depend on each other and are in different batches of a play."""
    batch, playing = set(batch), set(playing)
    for name, deployment in linked(declared).items():
        members = {each["host"] for each in [*deployment["nodes"], *deployment["sentinels"]]} & playing
        if members & batch and members - batch:
            yield (
                f"[PLAY_SERIAL_UNSUPPORTED] serial: splits the deployment {name}, whose members must be changed "
                "together. Remove serial: the role already restarts one instance at a time"
            )


def by_deployment(instances):
    """Return {name: its instances, in the order of the inventory}."""
    found: dict = {}
    for each in instances:
        if isinstance(each.values.get("redis_deployment"), str):
            found.setdefault(each.values["redis_deployment"], []).append(each)
    return found


def _port(instance, announced, port, options):
    return integer(instance.values.get(announced), 0) or instance.get(port, options)


def _reached(instance, level, plain, with_tls):
    """Return where the others reach a server, and as `other` its other door, which may be what they still know."""
    # a Sentinel takes two spellings of a name for two replicas
    address, ports = name_key(instance.address()), [integer(plain, 0), integer(with_tls, 0)]
    port, other = reversed(ports) if redis_tls.links(level) else ports
    found = {"host": instance.name, "address": address, "port": port, "endpoint": endpoint_key(address, port)}
    return found if level == redis_tls.OFF else {**found, "other": endpoint_key(address, other)}
