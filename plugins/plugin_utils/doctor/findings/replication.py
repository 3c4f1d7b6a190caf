"""Check the replication of a deployment: primaries, links and replication lag. Pure."""

from ....module_utils.host.formatting import format_count, format_size
from ....module_utils.redis import health, modes
from ....module_utils.redis.topology import normalize_endpoint
from ..context import format_duration, format_redis_cli, join_names
from .members import iter_redis_clusters


def collect_findings(case):
    for name, deployment in case.want["deployments"].items():
        if modes.get_deployment_mode(deployment).linked:
            yield from _check_replication_topology(case, name, deployment)
    for host, _want, state in case.iter_hosts_with_component("redis"):
        info, config = state.get("later", {}), state.get("config", {})
        if info.get("role") == "master" and health.has_too_few_replicas(info, config):
            evidence = {
                "min-replicas-to-write": format_count(int(config["min-replicas-to-write"]), "replica"),
                "in sync": format_count(info["min_slaves_good_slaves"], "replica"),
            }
            message = "The primary rejects writes (NOREPLICAS) because too few replicas are in sync."
            yield case.make_finding(
                "replication-min-replicas", host, message, evidence, case.format_reprovision_command(host)
            )


def find_replica_hosts(case):
    """Return the set of hosts whose Redis instance is a replica.

    An instance that did not respond counts as a replica only if the primaries are known to be on other hosts.
    """
    redundant = set()
    for deployment in case.want["deployments"].values():
        mode = modes.get_deployment_mode(deployment)
        if mode.linked:
            redundant |= {
                host for host, info in collect_redis_info_by_host(case, deployment).items() if info["role"] != "master"
            }
        if mode.replicated and (serving := find_primaries(case, deployment)):
            redundant |= {node["host"] for node in deployment["nodes"]} - set(serving)
    for cluster in iter_redis_clusters(case):
        hosts, owners = (
            set(cluster.hosts.values()),
            set(map(cluster.get_host_for_node_id, cluster.now.list_primaries())),
        )
        # An owner that cannot be identified could be any of the stopped nodes.
        redundant |= hosts - owners if owners and owners <= hosts else set()
    return redundant


def collect_redis_info_by_host(case, deployment):
    """Return {host: INFO fields} for the deployment's instances that responded."""
    reported = {
        node["host"]: (case.get_observed_state(node["host"], "redis") or {}).get("later", {})
        for node in deployment["nodes"]
    }
    return {host: info for host, info in reported.items() if "role" in info}


def find_primaries(case, deployment):
    return [host for host, info in collect_redis_info_by_host(case, deployment).items() if info["role"] == "master"]


def _check_replication_topology(case, name, deployment):
    observed = [node["host"] for node in deployment["nodes"] if case.is_server_inspected(node["host"], "redis")]
    info_by_host = collect_redis_info_by_host(case, deployment)
    if not observed:
        return
    masters = find_primaries(case, deployment)
    roles = {host: "primary" if info["role"] == "master" else "replica" for host, info in info_by_host.items()}
    roles.update({host: "not responding" for host in observed if host not in info_by_host})
    is_complete = len(observed) == len(deployment["nodes"])
    has_single_primary = modes.get_deployment_mode(deployment).replicated
    if has_single_primary and not masters and is_complete:
        fix = case.format_reprovision_command(observed[0])
        yield case.make_finding("replication-no-primary", observed[0], f"{name} has no primary.", roles, fix)
    if has_single_primary and len(masters) > 1:
        with_replicas = [host for host in masters if info_by_host[host].get("connected_slaves")]
        surplus = [host for host in masters if host not in with_replicas] or masters[1:]
        message = f"{name} has {len(masters)} primaries (split brain): {join_names(masters)}."
        # REPLICAOF would discard one side's writes without the data-safety guard.
        yield case.make_finding(
            "replication-two-primaries", surplus[0], message, roles, case.format_reprovision_command(surplus[0])
        )
    for host, info in info_by_host.items():
        want = case.want["hosts"][host]["redis"]
        if info["role"] == "master":
            yield from _check_replication_on_primary(case, host, want, deployment, info)
        else:
            yield from _check_replication_on_replica(case, host, want, deployment, info, info_by_host, masters)


def _check_replication_on_primary(case, host, want, deployment, info):
    known = {node["endpoint"] for node in deployment["nodes"]}
    attached = [
        dict(part.split("=") for part in str(info[key]).split(",")) for key in info if _is_info_replica_field(key)
    ]
    unknown = [
        normalize_endpoint(each["ip"], each["port"])
        for each in attached
        if normalize_endpoint(each["ip"], each["port"]) not in known
    ]
    # In a cluster, unknown replicas are reported as cluster-unknown-node.
    if unknown and modes.get_deployment_mode(deployment).replicated:
        message = "This primary has a replica that is not in the inventory."
        fix = format_redis_cli(want, "info replication")
        yield case.make_finding("replication-unknown-replica", host, message, {"replicas": join_names(unknown)}, fix)


def _is_info_replica_field(key):
    return key.startswith("slave") and key[5:].isdigit()


def _check_replication_on_replica(case, host, want, deployment, info, info_by_host, masters):
    hosts = {node["endpoint"]: node["host"] for node in deployment["nodes"]}
    source_endpoint = normalize_endpoint(info["master_host"], info["master_port"])
    log = f"tail --lines 30 {want['log']}"
    source = hosts.get(source_endpoint, source_endpoint)
    if source not in hosts.values() or (source in info_by_host and source not in masters):
        message = f"The server replicates from {source}, which is not a primary of the deployment."
        yield case.make_finding(
            "replication-wrong-primary",
            host,
            message,
            {"replica of": source_endpoint},
            case.format_reprovision_command(host),
        )
    elif info.get("master_sync_in_progress"):
        yield case.make_finding(
            "replication-syncing", host, f"The replica is running a full sync from {source}.", {}, log
        )
    elif info.get("master_link_status") != "up":
        # A stopped primary has its own finding.
        if case.is_server_responding(source, "redis") is False:
            return
        down = info.get("master_link_down_since_seconds", -1)
        evidence = {
            "primary": source_endpoint,
            "down for": format_duration(down) if isinstance(down, int) and down >= 0 else "",
        }
        yield case.make_finding(
            "replication-link-down", host, f"The replication link to the primary {source} is down.", evidence, log
        )
    else:
        behind = info_by_host.get(source, {}).get("master_repl_offset", 0) - info.get("slave_repl_offset", 0)
        idle_seconds = info.get("master_last_io_seconds_ago", 0)
        is_lagging = behind > case.limits["replica_lag_mb"] * (1 << 20)
        if is_lagging or idle_seconds > case.limits["replica_last_contact_seconds"]:
            evidence = {"lag": format_size(max(behind, 0)), "last contact": f"{idle_seconds} s ago"}
            yield case.make_finding(
                "replication-lag", host, f"The replica lags behind its primary {source}.", evidence, log
            )
