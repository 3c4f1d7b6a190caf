"""Find out whether this machine needs a reboot, and whether its deployments have full redundancy. Read-only."""

from __future__ import annotations

import contextlib
import os
import time
from collections.abc import Iterator
from dataclasses import dataclass, field, replace

from ..citus import client, cluster, errors, unlogged
from ..citus.data_directory import read_recovery_work
from ..citus.patroni.api import ApiError
from ..citus.patroni.health import describe_unavailable_group, evaluate_group_health
from ..citus.server.observe import is_moving_shards
from ..citus.server.validate import find_start_error
from ..citus.spec import map_endpoints_to_hosts
from ..doctor import startup
from ..doctor.proxies import check_proxies
from ..doctor.redis import parse_with_temporary_server
from ..etcd import api as etcd_api
from ..etcd import health as etcd_health
from ..etcd.observe import find_start_obstacles
from ..host import fs, progress, systemd
from ..host.boot import find_reboot_reason, read_start_ticks
from ..host.findings import Finding
from ..host.formatting import format_size
from ..redis import configuration, incomplete, login, replica_sync, runtime, successor, topology, write_block
from ..redis.availability.health import AvailabilityState, find_problems
from ..redis.availability.observe import HealthSpec, query_state
from ..redis.cluster import gate, risks
from ..redis.cluster.spec import NodeRef
from ..redis.cluster.state import ClusterState, NodeView
from ..redis.topology import Deployment
from .spec import FORMER_PRIMARIES, MARKER, Boot, CitusNode, Group, Machine, MachineState, RebootSpec

# For this long after a reboot, a forced run continues the unfinished one instead of starting again.
RESUME_SECONDS = 24 * 3600
# One WAL segment.
MAX_STANDBY_LAG_BYTES = 16 << 20


@dataclass
class _Sample:
    groups: list[Group] = field(default_factory=list)
    problems: list[Finding] = field(default_factory=list)
    work: dict[str, progress.Work | None] = field(default_factory=dict)


def read_boot() -> Boot:
    """Raises OSError on a system without /proc."""
    return Boot(
        kernel=fs.read_text_or_empty("/proc/sys/kernel/random/boot_id").strip(),
        pid_namespace=os.readlink("/proc/self/ns/pid"),
        started=read_start_ticks(),
    )


def wait_for_redundancy(spec: RebootSpec) -> MachineState:
    """Return the state as soon as it has no problems, or after `spec.timeout` seconds without progress."""
    sample = _Sample()
    polls = progress.follow(lambda: sample.work, spec.timeout, 1)
    for _elapsed in polls:
        sample = _query_servers(spec.machine)
        if not sample.problems:
            break
    if spec.phase != "rejoin":
        subject = f"a server on {spec.machine.name} would not start again"
        sample.problems += [each.about(subject) for each in _find_start_obstacles(spec.machine)]
    sample.problems += _find_losses(spec.machine)
    boot = read_boot()
    has_rebooted = fs.read_text_or_empty(MARKER) not in ("", str(boot))
    is_rebooted = has_rebooted and time.time() - fs.stat(MARKER).st_mtime < RESUME_SECONDS
    return MachineState(
        boot=boot,
        reason=find_reboot_reason() or ("reboot_force is set" if spec.force and not is_rebooted else ""),
        is_rebooted=is_rebooted,
        former_primaries=fs.read_text_or_empty(FORMER_PRIMARIES).splitlines(),
        groups=sample.groups,
        problems=list(dict.fromkeys(sample.problems)),
    )


def _find_start_obstacles(machine: Machine) -> Iterator[Finding]:
    for server in machine.redis_services:
        yield from startup.find_redis_obstacles(server.unit, server.conf, server.is_sentinel)
        text = "" if server.is_sentinel else fs.read_text_or_empty(server.conf)
        if problem := parse_with_temporary_server(text, server.module_lines)[1]:
            yield replace(problem, remedy="Run cistern.core.redis").about(server.conf)
        if cause := incomplete.find_replay_problem(text):
            yield Finding("REDIS_RESTART_UNSAFE", cause, "Run cistern.core.redis", server.conf)
    for node in machine.citus:
        yield from startup.find_citus_obstacles(node.unit, node.config_dir, node.data_dir, node.log)
        if fs.isdir(node.config_dir) and (error := find_start_error(node.config_dir, node.data_dir)):
            yield error
    if machine.etcd:
        yield from find_start_obstacles(machine.etcd.tls)


def _find_losses(machine: Machine) -> Iterator[Finding]:
    """Yield a problem for each Redis server that runs without all of its data."""
    for server in (each for each in machine.redis_services if not each.is_sentinel):
        # The other checks report a server that does not respond, and an unusable configuration.
        with contextlib.suppress(configuration.IncludeUnreadable, login.WrongPassword, *login.ERRORS):
            settings = configuration.read_settings(server.conf)
            addresses, ports = settings.get("bind", "").split()[:1], runtime.list_ports(settings)
            client = login.connect_to_server(addresses, ports, [settings.get("requirepass", "")])
            with contextlib.closing(client):
                loss = incomplete.find_loss(server.unit, settings, client.info())
            if loss:
                yield Finding("REDIS_DATA_INCOMPLETE", loss.problem, loss.recovery, server.unit)


def _query_servers(machine: Machine) -> _Sample:
    sample = _Sample()
    for unit, state in systemd.read_unit_states(machine.units).items():
        if state.active != "active":
            problem = f"{unit} is not running on {machine.name}"
            sample.problems.append(Finding("UNIT_NOT_RUNNING", problem, f"See journalctl -u {unit}"))
        elif state.enabled == "disabled":
            problem = f"{unit} would not start when {machine.name} boots"
            sample.problems.append(Finding("REBOOT_UNIT_DISABLED", problem, f"Run there: systemctl enable {unit}"))
    for deployment in machine.redis:
        _query_redis(deployment, sample)
    for node in machine.citus:
        _query_citus(node, sample)
    if etcd := machine.etcd:
        sample.problems += etcd_health.evaluate_health(etcd.members, etcd_api.list_members(etcd.tls, etcd.members))
    for proxy in machine.proxies:
        sample.problems += check_proxies(proxy)
    return sample


def _query_redis(spec: HealthSpec, sample: _Sample) -> None:
    deployment = spec.members
    state = query_state(spec)
    seen = topology.use_inventory_endpoints(state, deployment)
    for endpoint, work in replica_sync.list_sync_work(seen).items():
        sample.work[endpoint] = state.work.get(endpoint) if seen.nodes[endpoint].is_loading else work
    if problems := find_problems(deployment, state):
        sample.problems += problems
    elif deployment.traits.has_slots:
        _add_shards(deployment, state, sample)
    elif follower := next((endpoint for endpoint, each in seen.nodes.items() if each.source), None):
        _add_following_deployment(deployment, seen, follower, sample)
    else:
        [primary] = state.primaries
        sample.problems += replica_sync.find_replication_problems(deployment, seen, primary)
        sample.problems += _check_sentinels(deployment, seen)
        ranked = sorted(seen.nodes, key=lambda endpoint: seen.nodes[endpoint].priority)
        candidates = [
            endpoint
            for endpoint in ranked
            if seen.nodes[endpoint].is_replica
            and seen.nodes[endpoint].priority
            and not successor.find_obstacles_in_deployment(deployment, seen, state.limits, endpoint, primary)
        ]
        sample.groups.append(_describe_group(deployment, state, primary, [*seen.nodes], candidates))


def _add_following_deployment(deployment: Deployment, seen: topology.View, follower: str, sample: _Sample) -> None:
    """It accepts no writes, and its Sentinels do not monitor it. `follower` replicates the external primary."""
    host = deployment.hosts[follower]
    sample.problems += replica_sync.find_replication_problems(deployment, seen, follower)
    if not seen.nodes[follower].is_link_up:
        sample.problems.append(Finding("REDIS_SOURCE_LINK_DOWN", f"{host} is disconnected from the external primary"))
    members = sorted(deployment.hosts.values())
    sample.groups.append(Group(name=f"Redis {deployment.name}", primary=host, members=members, is_following=True))


def _check_sentinels(deployment: Deployment, seen: topology.View) -> Iterator[Finding]:
    for sentinel in deployment.sentinels:
        state = seen.sentinels[sentinel.endpoint]
        name = f"the Sentinel on {sentinel.host}"
        if not state.is_reachable:
            yield Finding("SENTINEL_UNREACHABLE", f"{name} is unreachable ({state.error})")
        elif not state.primary:
            yield Finding("SENTINEL_MONITOR_MISSING", f"{name} does not monitor {deployment.name}")
        elif state.quorum_error:
            yield Finding("SENTINEL_NO_QUORUM", f"{name} has no quorum for a failover: {state.quorum_error}")


def _add_shards(deployment: Deployment, state: AvailabilityState, sample: _Sample) -> None:
    down = {endpoint: NodeView(reachable=False, error=each.error) for endpoint, each in state.nodes.items()}
    nodes = ClusterState({**down, **state.cluster})
    sample.problems += gate.find_health_problems(nodes, deployment.hosts, deployment.replicas)
    for primary, view in nodes.primaries.items():
        if primary not in state.primaries:
            problem = f"the role of {deployment.hosts[primary]} is changing"
            sample.problems.append(Finding("REDIS_PRIMARY_UNAVAILABLE", problem))
            continue
        replicas = {endpoint: each for endpoint, each in state.cluster.items() if each.myself.primary_id == view.id}
        old = NodeRef.find(primary, deployment.hosts)
        candidates = [
            endpoint
            for endpoint in replicas
            if not risks.find_obstacles_to_promotion(NodeRef.find(endpoint, deployment.hosts), old, nodes)
        ]
        sample.groups.append(_describe_group(deployment, state, primary, [primary, *replicas], candidates))


def _describe_group(
    deployment: Deployment, state: AvailabilityState, primary: str, members: list[str], candidates: list[str]
) -> Group:
    """`primary`, `members` and `candidates` are endpoints."""
    hosts = deployment.hosts
    server = state.primaries[primary]
    required = int(server.settings[write_block.DIRECTIVE]) if "min_slaves_good_slaves" in server.info else 0
    return Group(
        name=f"a shard of {deployment.name}" if deployment.traits.has_slots else f"Redis {deployment.name}",
        deployment=deployment.name,
        primary=hosts[primary],
        members=sorted(hosts[endpoint] for endpoint in members),
        candidates=[hosts[endpoint] for endpoint in candidates],
        has_discovery=deployment.traits.switches_over_for_restart,
        switches_back=deployment.traits.has_slots,
        min_replicas=0 if write_block.is_retired(required) else required,
        is_persistent=bool(server.settings["save"]) or server.info.is_set("aof_enabled"),
    )


def _query_citus(node: CitusNode, sample: _Sample) -> None:
    sample.work[node.data_dir] = read_recovery_work(node.data_dir)
    problems = cluster.find_health_problems(node.connection, map_endpoints_to_hosts(node.nodes))
    sample.problems += [each.about(node.host) for each in problems or _check_shard_moves(node)]
    own = Group(name=f"Citus node {node.host}", product="citus", primary=node.host, members=node.members)
    if not node.patroni:
        sample.groups.append(own)
        return
    try:
        group = node.patroni.api.read_group(node.patroni.is_synchronous)
    except ApiError as error:
        sample.problems.append(describe_unavailable_group(node.group, error.finding.text))
        return
    sample.problems += evaluate_group_health(group, node.group, node.members)
    if group.leader not in node.members:
        problem = f"no host of Citus group {node.group} is a running primary"
        sample.problems.append(Finding("REBOOT_PRIMARY_UNKNOWN", problem))
    for name, lag in group.lags.items():
        if lag > MAX_STANDBY_LAG_BYTES:
            sample.work[name] = progress.Work.from_lag(lag)
            sample.problems.append(Finding("REBOOT_STANDBY_LAGGING", f"{name} is {format_size(lag)} behind"))
    sample.groups.append(
        replace(
            own,
            name=f"Citus group {node.group}",
            primary=group.leader,
            candidates=[name for name in group.candidates if name in node.members],
            min_replicas=int(node.is_strict),
            deployment=node.connection.database,
            unlogged=_list_unlogged_tables(node, sample) if group.leader == node.host and not problems else [],
        )
    )


def _list_unlogged_tables(node: CitusNode, sample: _Sample) -> list[str]:
    try:
        with client.connect(node.connection, client.OBSERVE_TIMEOUT) as session:
            return unlogged.select_needed(unlogged.list_used_tables(session), node.disposable_tables)
    except errors.FAILURES as error:
        sample.problems.append(Finding("CITUS_NODE_UNREACHABLE", errors.format_error(error), subject=node.host))
        return []


def _check_shard_moves(node: CitusNode) -> Iterator[Finding]:
    try:
        with client.connect(node.connection, client.OBSERVE_TIMEOUT) as session:
            is_standby = session.fetch_value(bool, "SELECT pg_catalog.pg_is_in_recovery()")
            if not is_standby and is_moving_shards(session):
                yield Finding("CITUS_SHARD_MOVE_RUNNING", "a restart would abort a shard move", "Wait for it to finish")
    except errors.FAILURES as error:
        yield Finding("CITUS_NODE_UNREACHABLE", f"cannot query the local node: {errors.format_error(error)}")
