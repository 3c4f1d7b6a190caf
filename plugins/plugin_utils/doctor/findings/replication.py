"""What is wrong between the instances of a deployment: primaries, links, lag. Pure."""

from ansible_collections.cistern.core.plugins.module_utils.host.formatting import count_text, size
from ansible_collections.cistern.core.plugins.module_utils.redis import modes, writes
from ansible_collections.cistern.core.plugins.module_utils.redis.topology import endpoint_key
from ansible_collections.cistern.core.plugins.plugin_utils.doctor.context import cli, hosts_text, seconds_text
from ansible_collections.cistern.core.plugins.plugin_utils.doctor.findings.members import clusters


def judge(case):
    """Yield findings."""
    for name, deployment in case.want["deployments"].items():
        if modes.of_deployment(deployment).linked:
            yield from _deployment(case, name, deployment)
    for host, _want, state in case.having("redis"):
        info, config = state.get("later", {}), state.get("config", {})
        if info.get("role") == "master" and writes.has_too_few_replicas(info, config):
            evidence = {
                "min-replicas-to-write": count_text(int(config["min-replicas-to-write"]), "replica"),
                "in sync": count_text(info["min_slaves_good_slaves"], "replica"),
            }
            message = "The primary rejects writes (NOREPLICAS) because too few replicas are in sync."
            yield case.found("replication-min-replicas", host, message, evidence, case.converge(host))


def find_redundant_hosts(case):
    """Return the hosts whose instance is not needed for writes. An instance with an unknown role counts as needed."""
    redundant = set()
    for deployment in case.want["deployments"].values():
        mode = modes.of_deployment(deployment)
        if mode.linked:
            redundant |= {host for host, info in infos(case, deployment).items() if info["role"] != "master"}
        if mode.replicated and (serving := primaries(case, deployment)):
            redundant |= {node["host"] for node in deployment["nodes"]} - set(serving)
    for cluster in clusters(case):
        hosts, owners = set(cluster.hosts.values()), set(map(cluster.host, cluster.now.primaries()))
        # An owner that cannot be identified could be any of the stopped nodes.
        redundant |= hosts - owners if owners and owners <= hosts else set()
    return redundant


def infos(case, deployment):
    """Return {host: INFO} of the instances that reported theirs."""
    reported = {
        node["host"]: (case.reported(node["host"], "redis") or {}).get("later", {}) for node in deployment["nodes"]
    }
    return {host: info for host, info in reported.items() if "role" in info}


def primaries(case, deployment):
    return [host for host, info in infos(case, deployment).items() if info["role"] == "master"]


def _deployment(case, name, deployment):
    observed = [node["host"] for node in deployment["nodes"] if case.is_inspected(node["host"], "redis")]
    found = infos(case, deployment)
    if not observed:
        return
    masters = primaries(case, deployment)
    parts = {host: "primary" if info["role"] == "master" else "replica" for host, info in found.items()}
    parts.update({host: "silent" for host in observed if host not in found})
    everyone = len(observed) == len(deployment["nodes"])
    one_primary = modes.of_deployment(deployment).replicated
    if one_primary and not masters and everyone:
        fix = case.converge(observed[0])
        yield case.found("replication-no-primary", observed[0], f"{name} has no primary.", parts, fix)
    if one_primary and len(masters) > 1:
        with_replicas = [host for host in masters if found[host].get("connected_slaves")]
        lone = [host for host in masters if host not in with_replicas] or masters[1:]
        message = f"{name} has {len(masters)} primaries (split brain): {hosts_text(masters)}."
        # REPLICAOF would discard one side's writes without the data-safety guard.
        yield case.found("replication-two-primaries", lone[0], message, parts, case.converge(lone[0]))
    for host, info in found.items():
        want = case.want["hosts"][host]["redis"]
        if info["role"] == "master":
            yield from _primary(case, host, want, deployment, info)
        else:
            yield from _replica(case, host, want, deployment, info, found, masters)


def _primary(case, host, want, deployment, info):
    known = {node["endpoint"] for node in deployment["nodes"]}
    attached = [dict(part.split("=") for part in str(info[key]).split(",")) for key in info if _is_replica(key)]
    strangers = [
        endpoint_key(each["ip"], each["port"])
        for each in attached
        if endpoint_key(each["ip"], each["port"]) not in known
    ]
    # a cluster tells of all that it lacks
    if strangers and modes.of_deployment(deployment).replicated:
        message = "A replica that the inventory lacks follows this primary."
        fix = cli(want, "info replication")
        yield case.found("replication-stranger", host, message, {"replicas": hosts_text(strangers)}, fix)


def _is_replica(key):
    return key.startswith("slave") and key[5:].isdigit()


def _replica(case, host, want, deployment, info, found, masters):
    hosts = {node["endpoint"]: node["host"] for node in deployment["nodes"]}
    of = endpoint_key(info["master_host"], info["master_port"])
    log = f"tail --lines 30 {want['log']}"
    whom = hosts.get(of, of)
    if whom not in hosts.values() or (whom in found and whom not in masters):
        message = f"The replica follows {whom}, which is not a primary of the deployment."
        yield case.found("replication-wrong-primary", host, message, {"follows": of}, case.converge(host))
    elif info.get("master_sync_in_progress"):
        yield case.found("replication-syncing", host, f"The replica copies all data of {whom}.", {}, log)
    elif info.get("master_link_status") != "up":
        # the primary is the finding where it does not run
        if case.serves(whom, "redis") is False:
            return
        down = info.get("master_link_down_since_seconds", -1)
        evidence = {"primary": of, "down for": seconds_text(down) if isinstance(down, int) and down >= 0 else ""}
        yield case.found(
            "replication-link-down", host, f"The replica has no link to its primary {whom}.", evidence, log
        )
    else:
        behind = found.get(whom, {}).get("master_repl_offset", 0) - info.get("slave_repl_offset", 0)
        silent = info.get("master_last_io_seconds_ago", 0)
        late = behind > case.limits["replica_behind_mb"] * (1 << 20)
        if late or silent > case.limits["replica_silent_seconds"]:
            evidence = {"behind": size(max(behind, 0)), "last word of its primary": f"{silent} s ago"}
            yield case.found("replication-lag", host, f"The replica is behind its primary {whom}.", evidence, log)
