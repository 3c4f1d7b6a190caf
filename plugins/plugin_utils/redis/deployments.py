"""Group instances and Sentinels into deployments, and validate the targets of operations."""

from ...module_utils.host.codes import add_context_to_message
from ...module_utils.host.endpoint import convert_to_connect_address, normalize_host_name
from ...module_utils.redis import modes
from ...module_utils.redis.topology import normalize_endpoint
from ..common.affected_hosts import select_affected_hosts
from ..common.validation import parse_integer_or_default
from . import ciphers, clusters, tls

LOOPBACK = ("127.0.0.1", "::1")


def build_deployments(instances, sentinel_hosts, options):
    """Group the Redis instances and Sentinels into deployments, and return {name: deployment}.

    `sentinel_hosts` are the hosts of the group redis_sentinel. Each deployment has these keys:

    * name, mode, quorum: the deployment's name, its redis_mode and its Sentinel quorum.
    * nodes, sentinels: the Redis instances and the Sentinels, each as [{host, address, port, endpoint}].
    * monitor: the Sentinel master name.
    * tls: the stage of the TLS migration that this run applies (see tls.py).
    * clients: the value of tls-auth-clients.
    * initial_primary: the host that is the primary when the deployment is created.
    * initial: the endpoint of that host.

    A Redis Cluster also has the keys that clusters.describe_cluster() returns.
    """
    declared, members_of = {}, group_by_deployment(instances)
    sentinels_of = _assign_sentinels_to_deployments(instances, sentinel_hosts, members_of, options)
    levels = tls.plan_tls_migration_steps(members_of, sentinels_of)
    for name, members in members_of.items():
        first, level = members[0], levels[name]
        primary = first.values.get("redis_initial_primary") or first.name
        nodes = [
            _describe_endpoint(
                each,
                level,
                _get_announced_port(each, "redis_announce_port", "redis_port", options),
                each.get_tls_port(options),
            )
            for each in members
        ]
        declared[name] = {
            "name": name,
            "monitor": str(first.values.get("redis_sentinel_master_name") or name),
            "mode": first.get("redis_mode", options),
            "tls": level,
            "clients": tls.plan_client_authentication(members),
            "initial_primary": primary,
            "initial": next((node["endpoint"] for node in nodes if node["host"] == primary), None),
            "nodes": nodes,
            "sentinels": [],
            "quorum": 0,
            **clusters.describe_cluster(members, nodes, options),
        }
    for name, hosts in sentinels_of.items():
        declared[name]["sentinels"] = [
            _describe_endpoint(
                each,
                levels[name],
                _get_announced_port(each, "redis_sentinel_announce_port", "redis_sentinel_port", options),
                each.get_sentinel_tls_port(options),
            )
            for each in hosts
        ]
        quorum = parse_integer_or_default(members_of[name][0].values.get("redis_sentinel_quorum"), 0)
        declared[name]["quorum"] = quorum or len(hosts) // 2 + 1
    for name, members in members_of.items():
        if levels[name] != tls.OFF:
            declared[name]["tls_endpoints"] = _list_tls_endpoints(members, sentinels_of.get(name, []), options)
            declared[name]["tls_settings"] = ciphers.get_cipher_settings(members[0])
    return declared


def _list_tls_endpoints(members, sentinel_hosts, options):
    """Return every address and TLS port on which a deployment's instances and Sentinels accept connections."""
    listeners = [(each, each.get_tls_port(options), each.list_bind_addresses()) for each in members]
    listeners += [
        (each, each.get_sentinel_tls_port(options), each.list_sentinel_bind_addresses()) for each in sentinel_hosts
    ]
    found = set()
    for each, port, addresses in listeners:
        for address in {*map(convert_to_connect_address, [each.get_address(), *addresses]), *LOOPBACK}:
            own = [str(each.get_address())] if address in LOOPBACK else []
            found.add(" ".join([normalize_endpoint(address, port), *own]))
    return sorted(found)


def _assign_sentinels_to_deployments(instances, sentinel_hosts, members_of, options):
    """Return {Redis deployment: the hosts whose Sentinels monitor it}.

    A host in the group redis_sentinel monitors the deployments listed in its redis_sentinel_deployments. If that
    variable is unset, the host monitors the deployments on its own machine. If there are none, it monitors all.

    If no host in the group monitors a deployment, each machine of that deployment runs a Sentinel for it.
    """
    monitored = [
        name
        for name, members in members_of.items()
        if modes.get_mode_by_name(members[0].get("redis_mode", options)).has_sentinels
    ]
    owners: dict = {}
    for each in instances:
        if modes.get_mode_by_name(each.get("redis_mode", options)).has_sentinels:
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


def list_hosts_by_deployment(instances, declared):
    """Return the host names of each deployment's instances and Sentinels, including instances being removed.

    The result is {deployment: {instances, sentinels}}.
    """
    return {
        name: {
            "instances": [each.name for each in members],
            "sentinels": [each["host"] for each in declared.get(name, {}).get("sentinels", [])],
        }
        for name, members in group_by_deployment(instances).items()
    }


def select_replicated_deployments(declared):
    """Return the deployments whose instances connect to each other: all except standalone ones."""
    return {name: each for name, each in declared.items() if modes.get_deployment_mode(each).linked}


def list_sentinels(declared):
    """Return {host: {address, port, deployments}} of the hosts that run a Sentinel."""
    found: dict = {}
    for name, deployment in declared.items():
        for each in deployment["sentinels"]:
            entry = {"address": each["address"], "port": each["port"], "deployments": []}
            found.setdefault(each["host"], entry)["deployments"].append(name)
    return found


def split_remaining_and_removed_servers(instances, sentinel_hosts, names, options):
    """Determine which servers remain and which are stopped when the hosts or deployments in `names` are removed.

    Return two dictionaries:

    * The remaining servers: {instances, sentinel_hosts, deployments}.
    * The servers to stop: {instances, sentinels, deployments}. A Sentinel is stopped if no remaining deployment uses
      it. `deployments` is {name: hosts of its instances and Sentinels} for the deployments that lose every instance.

    A host that was replaced (redis_cluster_replaces) and is not in `names` appears in neither.
    """
    before = build_deployments(instances, sentinel_hosts, options)
    removed_deployments = [before[name] for name in names if name in before]
    named = {*names, *(node["host"] for each in removed_deployments for node in each["nodes"])}
    gone = named | clusters.find_replaced_hosts(instances)
    uninstalled = {
        name: list(dict.fromkeys(server["host"] for server in [*each["nodes"], *each["sentinels"]]))
        for name, each in before.items()
        if gone.issuperset(hosts := {node["host"] for node in each["nodes"]}) and hosts & named
    }
    # Without their deployments, these Sentinels would be assigned to all others.
    idle = {host for host, each in list_sentinels(before).items() if {*each["deployments"]} <= {*uninstalled}}
    sentinels = [_unassign_deployments(each, uninstalled) for each in sentinel_hosts if each.name not in idle]
    staying: dict = {
        "instances": [each for each in instances if each.name not in gone],
        "sentinel_hosts": [each for each in sentinels if each.name not in gone or removed_deployments],
    }
    staying["deployments"] = build_deployments(staying["instances"], staying["sentinel_hosts"], options)
    for deployment in staying["deployments"].values():
        if modes.get_deployment_mode(deployment).has_slots:
            leaving = [node for node in before[deployment["name"]]["nodes"] if node["host"] in gone]
            # A new host may reuse the address of the host that it replaces.
            endpoints = {node["endpoint"] for node in deployment["nodes"]}
            deployment["leaving"] = [node for node in leaving if node["endpoint"] not in endpoints]
            deployment["gone"] = [node["host"] for node in leaving]
        if deployment["initial_primary"] in gone:
            # The deployment already exists, so any remaining host will do.
            first = deployment["nodes"][0]
            deployment.update(initial_primary=first["host"], initial=first["endpoint"])
    machines = {each.name: each.machine for each in [*instances, *sentinel_hosts]}
    needed = {machines[host] for host in list_sentinels(staying["deployments"])}
    return staying, {
        "instances": {
            node["host"]: {**node, "deployment": deployment["name"], "monitor": deployment["monitor"]}
            for deployment in before.values()
            for node in deployment["nodes"]
            if node["host"] in named
        },
        "sentinels": [host for host in list_sentinels(before) if machines[host] not in needed],
        "deployments": uninstalled,
    }


def _unassign_deployments(sentinel_host, names):
    """Return a Sentinel host whose redis_sentinel_deployments omits `names`."""
    assigned = sentinel_host.values.get("redis_sentinel_deployments")
    if not (assigned and names):
        return sentinel_host
    remaining = [name for name in assigned if str(name) not in names]
    return sentinel_host._replace(values={**sentinel_host.values, "redis_sentinel_deployments": remaining})


def validate_uninstall(declared, uninstalled, playing):
    """Yield the errors that prevent the removal of whole deployments.

    `declared` is {name: deployment} before the removal, `uninstalled` is {name: hosts}, and `playing` lists the hosts
    in the play.
    """
    for name, hosts in uninstalled.items():
        if missing := [host for host in hosts if host not in playing]:
            yield (
                f"[REDIS_REMOVAL_PARTIAL] This run would remove the deployment {name}, but excludes its hosts "
                f"{', '.join(missing)}. Remove --limit, or include these hosts"
            )
    for host, sentinel in list_sentinels(declared).items():
        # A Sentinel's certificate is stored with the first of its deployments that uses TLS.
        with_tls = [name for name in sentinel["deployments"] if declared[name]["tls"] != tls.OFF]
        remaining = [name for name in with_tls if name not in uninstalled]
        if remaining and remaining[0] != with_tls[0]:
            yield (
                f"[SENTINEL_CERTIFICATE_IN_USE] The Sentinel on {host} also monitors {remaining[0]}, but its "
                f"certificate is stored with {with_tls[0]}. List the hosts of {remaining[0]} before those of "
                f"{with_tls[0]} in the group redis, run playbooks/redis.yml, then rerun the removal"
            )


def validate_target_deployment(value, declared, hosts=False, modes=None):
    """Yield an error unless `value`, the operator's cistern_target, names a Redis deployment.

    `declared` is {name: deployment}. If `modes` is given, only deployments with one of these Redis modes are valid. If
    `hosts` is true, the name of a host in such a deployment is also valid.
    """
    known = [name for name, deployment in declared.items() if modes is None or deployment["mode"] in modes]
    known += [node["host"] for name in known for node in declared[name]["nodes"]] if hosts else []
    if value not in known:
        expected = "a deployment or one of its hosts" if hosts else "a deployment"
        problem = f"[REDIS_TARGET_UNKNOWN] {value} is not a valid target" if value else "[VAR_MISSING] is required"
        example = f"-e cistern_target={next(iter(known), 'cache')}"
        yield add_context_to_message(
            "cistern_target", f"{problem}. Specify {expected} ({', '.join(known)}), such as {example}"
        )
    elif known.count(value) > 1 and len(declared[value]["nodes"]) > 1:
        yield (
            f"[REDIS_TARGET_AMBIGUOUS] cistern_target: {value} is both a deployment and one of its hosts. "
            "Rename the host in the inventory"
        )


def check_password_rotation_includes_all_hosts(value, declared, applications, playing):
    """Yield an error if --limit excludes a host that must take part in a Redis password rotation.

    A deployment's instances, Sentinels and applications must all take part. So must every deployment that shares a
    Sentinel with it.

    * value: the name of the deployment to rotate.
    * declared: {name: deployment}.
    * applications: {application host: name of its deployment}. None means the only deployment.
    * playing: the hosts in the play.
    """
    serves = {host: [name or next(iter(declared), None)] for host, name in applications.items()}
    for name, deployment in declared.items():
        for each in [*deployment["nodes"], *deployment["sentinels"]]:
            serves.setdefault(each["host"], []).append(name)
    hosts = {
        host: {"needs_changes": host in playing or value in names, "shares": names} for host, names in serves.items()
    }
    missing = [host for host in select_affected_hosts(hosts) if host not in playing]
    if missing:
        yield (
            f"[REDIS_ROTATION_PARTIAL] --limit excludes {', '.join(missing)}, "
            "but a password must change on all hosts that share it. Remove --limit, or include these hosts"
        )


def find_deployments_split_across_serial_batches(declared, batch, playing):
    """Yield an error for each non-standalone deployment whose members `serial` splits into different batches."""
    batch, playing = set(batch), set(playing)
    for name, deployment in select_replicated_deployments(declared).items():
        members = {each["host"] for each in [*deployment["nodes"], *deployment["sentinels"]]} & playing
        if members & batch and members - batch:
            yield (
                f"[PLAY_SERIAL_UNSUPPORTED] serial: this play keyword splits the deployment {name}, whose members "
                "must be changed together. Remove `serial`: the role already restarts one instance at a time"
            )


def group_by_deployment(instances):
    """Return {deployment name: its instances, in the order of the inventory}."""
    found: dict = {}
    for each in instances:
        if isinstance(each.values.get("redis_deployment"), str):
            found.setdefault(each.values["redis_deployment"], []).append(each)
    return found


def _get_announced_port(instance, announced, port, options):
    return parse_integer_or_default(instance.values.get(announced), 0) or instance.get(port, options)


def _describe_endpoint(instance, level, plain, with_tls):
    """Return the {host, address, port, endpoint} at which a server's peers connect to it.

    With TLS enabled, a server has a plaintext port and a TLS port. The extra key `other` is then the endpoint of the
    port that the peers do not use.
    """
    # Normalize the name: Sentinel would treat two variants of it as two replicas.
    address, ports = (
        normalize_host_name(instance.get_address()),
        [parse_integer_or_default(plain, 0), parse_integer_or_default(with_tls, 0)],
    )
    port, other = reversed(ports) if tls.has_tls_between_servers(level) else ports
    found = {"host": instance.name, "address": address, "port": port, "endpoint": normalize_endpoint(address, port)}
    return found if level == tls.OFF else {**found, "other": normalize_endpoint(address, other)}
