"""Assign the monitoring services to machines, and build their resource claims and the scrape targets."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from urllib.parse import urlsplit

from ...module_utils.host.claims.spec import Claims, PortClaim, Prerequisite, UnitClaim
from ...module_utils.host.endpoint import LOOPBACK, Endpoint, normalize_ip
from ..host.claims import claim_addresses
from .spec import (
    ExpectedDeployment,
    ExpectedFamily,
    Host,
    PostgresqlTarget,
    RedisTarget,
    Spec,
    group_by_machine,
    list_redis_uris,
    sort_as_listed,
)

REDIS_PASSWORD = Prerequisite("/etc/cistern/cistern-exporter.password", "cistern.core.redis with monitoring enabled")


@dataclass(frozen=True)
class Listeners:
    """The address:port of each exporter."""

    node: str
    redis: str
    postgresql: str


@dataclass(frozen=True)
class MachineServices:
    # Whether this inventory host configures the services. If several share a machine, only one of them does.
    is_owner: bool
    address: str
    runs_prometheus: bool
    # The URIs of the instances and Sentinels.
    redis: list[str]
    # Their non-loopback addresses, which the Redis exporter's unit must allow.
    redis_hosts: list[str]
    client_certificate: str
    postgresql: PostgresqlTarget | None
    listen: Listeners


@dataclass(frozen=True)
class ScrapeTarget:
    """An entry in Prometheus's file_sd format."""

    targets: list[str]
    labels: dict[str, str]


@dataclass(frozen=True)
class MonitoringCheck:
    """The part of the result of the action monitoring_check that every host reads."""

    # By host.
    machines: Mapping[str, MachineServices]
    claims: Mapping[str, Claims]
    prometheus_addresses: list[str]


@dataclass(frozen=True)
class PrometheusCheck(MonitoringCheck):
    """The whole result. It grows with the inventory, and only the hosts that run Prometheus load it."""

    # By job.
    targets: dict[str, list[ScrapeTarget]]
    deployments: list[ExpectedDeployment]
    instances: list[RedisTarget]
    families: list[ExpectedFamily]
    backs_up_citus: bool
    # 0 without PgBouncer.
    citus_pool_size: int = 0
    # Whether the files in monitoring_external_dir need an update.
    has_outdated_files: bool = False


def build_check(spec: Spec, playing: Collection[str]) -> PrometheusCheck:
    hosts = spec.hosts
    etcd = [ScrapeTarget([at], {"instance": name, "deployment": "citus"}) for name, at in spec.etcd.items()]
    proxies = [ScrapeTarget([each.endpoint], {"instance": each.host, "service": each.service}) for each in spec.proxies]
    external = {each for host in hosts for each in host.settings.external_networks}
    return PrometheusCheck(
        machines=assign_services_to_hosts(hosts, playing),
        claims=list_claims(hosts),
        prometheus_addresses=sorted({host.address for host in hosts if host.runs_prometheus} | external),
        targets=build_scrape_targets(hosts)
        | ({"etcd": etcd} if etcd else {})
        | ({"proxy": proxies} if proxies else {}),
        deployments=spec.deployments,
        instances=[host.instance for host in hosts if host.instance],
        families=spec.families,
        backs_up_citus=any(host.node and host.node.has_backup for host in hosts),
        citus_pool_size=max((host.node.pool_size for host in hosts if host.node), default=0),
    )


def assign_services_to_hosts(hosts: Sequence[Host], playing: Collection[str]) -> dict[str, MachineServices]:
    """Return the services on each host's machine. Where Prometheus runs, the owner is in the monitoring group."""
    found = {}
    for members in group_by_machine(hosts):
        candidates = [host for host in members if host.runs_prometheus] or members
        owner = next((host.name for host in candidates if host.name in playing), None)
        uris, listed = list_redis_uris(members), sort_as_listed(members)
        for host in members:
            found[host.name] = MachineServices(
                is_owner=host.name == owner,
                address=host.address,
                runs_prometheus=any(each.runs_prometheus for each in members),
                redis=uris,
                redis_hosts=sorted(filter(normalize_ip, {str(urlsplit(uri).hostname) for uri in uris} - {*LOOPBACK})),
                client_certificate=next((each.client_certificate for each in listed if each.client_certificate), ""),
                postgresql=next((each.node for each in listed if each.node), None),
                listen=_list_listeners(host),
            )
    return found


def _list_listeners(host: Host) -> Listeners:
    return Listeners(*(str(Endpoint(host.address, each.port)) for each in host.settings.list_exporters()))


def list_claims(hosts: Sequence[Host]) -> dict[str, Claims]:
    """Return the resources that the monitoring services on each host's machine require."""
    return {host.name: _claim_machine(host, members) for members in group_by_machine(hosts) for host in members}


def _claim_machine(host: Host, members: Sequence[Host]) -> Claims:
    locate, bind = host.declared.locate, host.settings.bind
    exporters = host.settings.list_managed_exporters(bool(list_redis_uris(members)), any(each.node for each in members))
    services = dict.fromkeys(exporters, host.address)
    binds = [claim_addresses(locate("monitoring_address"), "monitoring_address", [host.address], is_list=False)]
    if any(each.runs_prometheus for each in members):
        services |= dict.fromkeys(host.settings.list_prometheus_services(), bind)
        binds.append(claim_addresses(locate("monitoring_bind"), "monitoring_bind", [bind], is_list=False))
    return Claims(
        host.name,
        managed_units=[each.unit for each in services],
        ports=[PortClaim(locate(each.variable), each.variable, each.port, [at]) for each, at in services.items()],
        units=[UnitClaim(each.variable, each.unit, f"/usr/bin/{each.program}") for each in services],
        binds=binds,
        prerequisites=[REDIS_PASSWORD] if list_redis_uris(members) else [],
    )


def build_scrape_targets(hosts: Sequence[Host]) -> dict[str, list[ScrapeTarget]]:
    """Return the targets of each job that has any."""
    node, redis, sentinel, postgresql = [], [], [], []
    for members in group_by_machine(hosts):
        # A machine is labelled with the first name among its inventory hosts.
        node.append(_build_target(members[0], _list_listeners(members[0]).node, {}))
        redis += [_build_redis_target(host, host.instance.uri) for host in members if host.instance]
        sentinel += [_build_redis_target(host, host.sentinel) for host in members if host.sentinel]
        # The exporter scrapes only one server per machine.
        postgresql += [_build_postgresql_target(host, host.node) for host in sort_as_listed(members) if host.node][:1]
    jobs = {"node": node, "redis": redis, "sentinel": sentinel, "postgresql": postgresql}
    jobs["patroni"] = [
        _build_target(host, host.node.patroni, {"deployment": "citus", "citus_group": str(host.node.group)})
        for host in hosts
        if host.node and host.node.patroni
    ]
    return {job: targets for job, targets in jobs.items() if targets}


def _build_redis_target(host: Host, uri: str) -> ScrapeTarget:
    labels = {"deployment": host.instance.deployment} if host.instance else {}
    return _build_target(host, _list_listeners(host).redis, {**labels, "__param_target": uri})


def _build_postgresql_target(host: Host, node: PostgresqlTarget) -> ScrapeTarget:
    labels = {"deployment": "citus"}
    if node.group is not None:
        labels |= {"citus_group": str(node.group), "citus_replication": "sync" if node.is_synchronous else "async"}
    return _build_target(host, _list_listeners(host).postgresql, labels)


def _build_target(host: Host, exporter: str, labels: dict[str, str]) -> ScrapeTarget:
    return ScrapeTarget([exporter], {"instance": host.name, **labels})
