"""Check the replication of a deployment: primaries, links and replication lag. Pure."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from ....module_utils.host.formatting import format_duration, format_size
from ....module_utils.redis import acl, health, replica_sync, tls, topology, topology_queries, write_block
from ....module_utils.redis.info import Info
from ....module_utils.redis.topology import NodeState, View
from ...redis.deployments import Deployment
from ..diagnosis import Cause, Diagnosis, DoctorFinding, Explanations, Part, Problem, join_names, quote_shell_argument
from .members import iter_redis_clusters

REPEATED_FULL_SYNCS = 3


def collect_findings(case: Diagnosis) -> Iterator[DoctorFinding]:
    for deployment in case.deployments.values():
        infos, hosts = collect_info_by_host(case, deployment), deployment.hosts
        yield from _check_site(case, deployment, infos)
        yield from _check_tls_releases(case, deployment, infos)
        for host in infos:
            yield from _check_source(case, host)
        for host, info in infos.items() if deployment.traits.linked else ():
            if not info.is_primary:
                yield from _check_replica(case, host, hosts, infos)
                yield from _check_full_syncs(case, host)
            # In a cluster, unknown replicas are reported as CLUSTER_UNKNOWN_NODE.
            elif deployment.traits.replicated and (
                unknown := [
                    each.endpoint
                    for each in info.replicas
                    if each.endpoint not in hosts and each.port != topology.FOLLOWER_PORT
                ]
            ):
                text = "This primary has a replica that is not in the inventory."
                fix = case.format_cli(host, "info replication")
                yield case.make_finding(
                    "REPLICATION_UNKNOWN_REPLICA", host, text, {"replicas": join_names(unknown)}, fix
                )


def list_problems(case: Diagnosis) -> Iterator[Problem]:
    """Apply the run's rules for replicas to each replica and its primary, which in a cluster is one of several."""
    for deployment in case.deployments.values():
        infos, hosts = collect_info_by_host(case, deployment), deployment.hosts
        for node in deployment.nodes if deployment.traits.linked else ():
            info = infos.get(node.host)
            upstream = info.upstream if info else None
            if not info or not upstream or not _may_be_primary(hosts.get(upstream), infos):
                continue
            # A stopped primary has its own finding.
            if case.is_server_responding(hosts[upstream], Part.REDIS) is False and not info.is_syncing:
                continue
            primary = (
                topology_queries.parse_node_state(infos[hosts[upstream]])
                if hosts[upstream] in infos
                else NodeState(role="primary")
            )
            seen = View({upstream: primary, node.endpoint: topology_queries.parse_node_state(info)})
            found = replica_sync.find_replication_problems(
                deployment, seen, upstream, case.limits.replica_lag_mb * (1 << 20)
            )
            yield from (Problem(each, node.host, deployment) for each in found)


def find_replica_hosts(case: Diagnosis) -> set[str]:
    """Return the hosts whose Redis instance is a replica.

    An instance that did not respond counts as a replica only if the primaries are known to be on other hosts.
    """
    redundant = set()
    for deployment in case.deployments.values():
        if deployment.traits.linked:
            redundant |= {host for host, info in collect_info_by_host(case, deployment).items() if not info.is_primary}
        if deployment.traits.replicated and (serving := find_primaries(case, deployment)):
            redundant |= set(deployment.instance_hosts) - set(serving)
    for cluster in iter_redis_clusters(case):
        hosts, owners = set(cluster.hosts.values()), set(map(cluster.get_host, cluster.topology.list_primaries()))
        # An owner that cannot be identified could be any of the stopped nodes.
        redundant |= hosts - owners if owners and owners <= hosts else set()
    return redundant


def collect_info_by_host(case: Diagnosis, deployment: Deployment) -> dict[str, Info]:
    """Return the latest INFO of the instances that responded. The follower of an external primary is the primary."""
    states = {host: case.get_evidence(host).redis for host in deployment.instance_hosts}
    infos = {host: state.later for host, state in states.items() if state and state.later}
    if (follower := find_follower(case, deployment)) in infos:
        infos[follower] = Info(infos[follower].fields | {"role": "master"})
    return infos


def is_read_only_site(case: Diagnosis, deployment: Deployment) -> bool:
    """Whether a deployment rejects writes on purpose: it follows an external primary, or is retired."""
    values = (case.get_setting(host, write_block.DIRECTIVE) for host in find_primaries(case, deployment))
    return bool(find_follower(case, deployment)) or any(map(write_block.is_retired, values))


def find_follower(case: Diagnosis, deployment: Deployment) -> str:
    """Return the host that follows an external primary, or ""."""
    states = (case.get_evidence(host).redis for host in deployment.instance_hosts)
    return max((state.deployment.follower for state in states if state and state.deployment), default="")


def _check_site(case: Diagnosis, deployment: Deployment, infos: Mapping[str, Info]) -> Iterator[DoctorFinding]:
    """Report a write block from the promotion of another site, and a redis_external_primary that has no effect."""
    if find_follower(case, deployment):
        return
    states = {host: state for host in infos if (state := case.get_evidence(host).redis)}
    retired = [host for host, each in states.items() if write_block.is_retired(each.config.get(write_block.DIRECTIVE))]
    for host in find_primaries(case, deployment):
        fix = case.format_reprovision_command(host)
        if host in retired:
            text = "The site is retired and rejects writes, because another site was promoted in its place."
            evidence = {"next": health.explain_retirement(deployment.name).remedy}
            yield case.make_finding("REDIS_SITE_RETIRED", host, text, evidence, "")
        elif acl.PROMOTED in states[host].users and case.get_instance(host).external_primary:
            text = "redis_external_primary is ignored, because the deployment was promoted."
            evidence = {"next": health.explain_ignored_source(deployment.name).remedy}
            yield case.make_finding("REDIS_SOURCE_IGNORED", host, text, evidence, fix)
        if deployment.traits.replicated and 0 < len(retired) < len(states):
            text = "Another site was promoted, but only some members block writes. A failover can start or stop writes."
            yield case.make_finding("REDIS_SITE_PARTLY_RETIRED", host, text, {"blocked": join_names(retired)}, fix)


def _check_tls_releases(case: Diagnosis, deployment: Deployment, infos: Mapping[str, Info]) -> Iterator[DoctorFinding]:
    affected = {
        host: info.version
        for host, info in infos.items()
        if case.get_setting(host, "tls-replication") == "yes" and tls.can_stall_replication(info.version)
    }
    if affected and any(info.replicas or not info.is_primary for info in infos.values()):
        text = (
            f"A bug can stop the replication of {deployment.name} over TLS, and a failover would then lose writes. "
            "Upgrade to Valkey 8.1.4 or later; see docs/redis/valkey.md."
        )
        yield case.make_finding("REDIS_TLS_REPLICATION_BUG", min(affected), text, affected, "")


def _check_source(case: Diagnosis, host: str) -> Iterator[DoctorFinding]:
    state = case.get_evidence(host).redis
    if not state or not state.deployment or state.deployment.follower != host:
        return
    link = state.deployment.following
    evidence = {"follows": str(link or state.later.upstream)}
    if not state.later.is_link_up:
        text = "The link to the external primary is down, so the data is becoming stale."
        yield case.make_finding("REDIS_SOURCE_LINK_DOWN", host, text, evidence, _format_log_command(case, host))
    elif state.deployment.is_source_retired:
        text = "The external primary has the write block of a promotion, so neither site accepts writes."
        evidence["recovery"] = (
            "If a promotion was interrupted, repeat cistern.core.redis_promote. If another site was promoted, follow "
            "that one."
        )
        yield case.make_finding("REDIS_SOURCE_RETIRED", host, text, evidence, "")
    elif link and (link.lag_bytes or 0) > case.limits.replica_lag_mb * (1 << 20):
        text = "The server lags behind the external primary."
        yield case.make_finding("REDIS_REPLICA_LAGGING", host, text, evidence, _format_log_command(case, host))
    else:
        text = "The deployment follows an external primary, and rejects writes until it is promoted."
        fix = case.format_cli(host, "info replication")
        yield case.make_finding("REDIS_SOURCE_FOLLOWED", host, text, evidence, fix)


def find_primaries(case: Diagnosis, deployment: Deployment) -> list[str]:
    return [host for host, info in collect_info_by_host(case, deployment).items() if info.is_primary]


def _may_be_primary(host: str | None, infos: Mapping[str, Info]) -> bool:
    return host is not None and (host not in infos or infos[host].is_primary)


def _check_replica(
    case: Diagnosis, host: str, hosts: Mapping[str, str], infos: Mapping[str, Info]
) -> Iterator[DoctorFinding]:
    info = infos[host]
    upstream = info.upstream or ""
    source = hosts.get(upstream, upstream)
    if not _may_be_primary(hosts.get(upstream), infos):
        text = f"The server replicates from {source}, which is not a primary of the deployment."
        fix = case.format_reprovision_command(host)
        yield case.make_finding("REDIS_REPLICA_DETACHED", host, text, {"replica of": upstream}, fix)
    elif (
        info.is_synchronized
        and info.get_int("master_last_io_seconds_ago", 0) > case.limits.replica_last_contact_seconds
        and not _has_lost_source(case, source)
    ):
        cause = _describe_lag(case, host, info, infos.get(source))
        text = f"The replica lags behind its primary {source}."
        yield case.make_finding("REDIS_REPLICA_LAGGING", host, text, cause.evidence, cause.fix)


def _has_lost_source(case: Diagnosis, host: str) -> bool:
    """A follower only relays the pings of its external primary, so its replicas receive nothing without that link."""
    state = case.get_evidence(host).redis
    return bool(state and state.deployment and state.deployment.follower == host and not state.later.is_link_up)


def _check_full_syncs(case: Diagnosis, host: str) -> Iterator[DoctorFinding]:
    state = case.get_evidence(host).redis
    if state and state.full_syncs >= REPEATED_FULL_SYNCS:
        text = "The replica repeatedly needs a full synchronization."
        evidence = {
            "in the last hour": str(state.full_syncs),
            "if they do not finish, raise": "client-output-buffer-limit",
            "if they follow short outages, raise": "repl-backlog-size",
        }
        yield case.make_finding("REPLICATION_FULL_SYNC_REPEATED", host, text, evidence, _format_log_command(case, host))


def _format_log_command(case: Diagnosis, host: str) -> str:
    return case.format_log_command(case.get_instance(host))


def _describe_lag(case: Diagnosis, host: str, info: Info, primary: Info | None) -> Cause:
    behind = (primary or Info()).get_int("master_repl_offset", 0) - info.get_int("slave_repl_offset", 0)
    evidence = {
        "lag": format_size(max(behind, 0)),
        "last contact": f"{info.get_int('master_last_io_seconds_ago', 0)} s ago",
    }
    return Cause(evidence, _format_log_command(case, host))


def _explain_lag(case: Diagnosis, problem: Problem) -> Cause | None:
    if not (state := case.get_affected_instance(problem)):
        return None
    primary = case.get_evidence(case.find_host(state.later.upstream or "", Part.REDIS)).redis
    return _describe_lag(case, problem.host, state.later, primary.later if primary else None)


def _explain_link(case: Diagnosis, problem: Problem) -> Cause | None:
    if not (state := case.get_affected_instance(problem)):
        return None
    seconds = state.later.get_int("master_link_down_since_seconds", -1)
    evidence = {"primary": state.later.upstream or "", "down for": format_duration(seconds) if seconds >= 0 else ""}
    if state.has_other_replication_password:
        evidence["masterauth"] = "differs from redis.conf"
        return Cause(evidence, case.format_reprovision_command(problem.host))
    if not state.later.is_loading:
        evidence["if the log shows WRONGPASS or NOAUTH, run"] = case.format_reprovision_command(problem.host)
    return Cause(evidence, _format_log_command(case, problem.host))


def _explain_primaries(case: Diagnosis, problem: Problem) -> Cause | None:
    """REPLICAOF would discard one side's writes without the data-safety guard, so it is never the fix."""
    if not problem.deployment:
        return None
    infos = collect_info_by_host(case, problem.deployment)
    members = problem.deployment.instance_hosts if problem.deployment.traits.linked else [problem.host]
    if (
        not problem.deployment.traits.has_sentinels
        and not case.get_instance(problem.host).external_primary
        and all(host in infos and not infos[host].is_primary for host in members)
    ):
        return _describe_demotion(case, problem.deployment, {host: infos[host] for host in members})
    if not problem.deployment.traits.linked:
        return Cause({}, case.format_reprovision_command(problem.host))
    observed = [host for host in problem.deployment.instance_hosts if case.is_server_inspected(host, Part.REDIS)]
    roles = {host: "primary" if info.is_primary else "replica" for host, info in infos.items()}
    roles |= {host: "not responding" for host in observed if host not in infos}
    primaries = find_primaries(case, problem.deployment)
    surplus = [host for host in primaries if not infos[host].is_set("connected_slaves")] or primaries[1:]
    host = (surplus or observed or [problem.host])[0]
    if len(primaries) > 1 and not problem.deployment.traits.has_sentinels:
        return _describe_split_brain(case, problem.deployment, {name: infos[name] for name in primaries}, host)
    return Cause(roles, case.format_reprovision_command(host), host)


def _describe_demotion(case: Diagnosis, deployment: Deployment, infos: Mapping[str, Info]) -> Cause:
    """All members are replicas, and a run promotes none. A promotion discards no data."""
    offsets = {host: info.get_int("slave_repl_offset", 0) for host, info in infos.items()}
    host = max(infos, key=lambda name: (infos[name].upstream not in deployment.hosts, offsets[name]))
    evidence = {
        name: f"replica of {info.upstream} with {info.keys} keys, at offset {offsets[name]}"
        for name, info in infos.items()
    }
    if infos[host].is_link_up and infos[host].upstream not in deployment.hosts:
        evidence["recovery"] = "The other server's data has replaced this one's. See docs/recovery/redis-restore.md."
    return Cause(evidence, case.format_cli(host, "replicaof no one"), host)


def _describe_split_brain(case: Diagnosis, deployment: Deployment, infos: Mapping[str, Info], host: str) -> Cause:
    """Without Sentinels, nothing elects a primary. If both have new writes, the operator must choose."""
    evidence = {
        name: f"primary with {info.keys} keys, {info.get_int('connected_slaves', 0)} replicas and "
        f"{info.get_int('connected_clients', 0)} clients, at offset {info.get_int('master_repl_offset', 0)}"
        for name, info in infos.items()
    }
    nodes = [node for node in deployment.nodes if node.host in infos]
    for node in nodes:
        kept = next(each for each in nodes if each is not node)
        command = case.format_cli(node.host, "replicaof", quote_shell_argument(kept.address), str(kept.port))
        evidence[f"to keep the data of {kept.host} and discard that of {node.host}, run there"] = command
    return Cause(evidence, case.format_cli(host, "info replication"), host)


def _explain_too_few_replicas(case: Diagnosis, problem: Problem) -> Cause:
    return Cause({}, case.format_reprovision_command(problem.host))


EXPLANATIONS: Explanations = {
    "REDIS_PRIMARY_UNAVAILABLE": _explain_primaries,
    "REDIS_MULTIPLE_PRIMARIES": _explain_primaries,
    "REDIS_TOO_FEW_REPLICAS": _explain_too_few_replicas,
    "REDIS_REPLICA_LOADING": _explain_link,
    "REDIS_REPLICA_LINK_DOWN": _explain_link,
    "REDIS_REPLICA_LAGGING": _explain_lag,
}
