"""The summary at the end of a run: members, version, health and how to connect, for each deployment."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence

from ...module_utils.host import versions
from ...module_utils.host.endpoint import convert_to_connect_address
from ...module_utils.host.findings import Finding
from ...module_utils.host.formatting import format_count
from ...module_utils.redis import acl, flavors
from ...module_utils.redis.availability.health import HealthResult, Member
from ...module_utils.redis.inspection.spec import RedisObservation
from ...module_utils.redis.instance.health import find_persistence_problems
from ...module_utils.redis.instance.results import ConfigResult
from ...module_utils.redis.tls import CA_FILE, DIRECTORY
from ...module_utils.units.drift import HostObservation
from ..common.hostvars import Inventory
from ..common.results import Register
from ..redis import certificates, result
from ..redis.deployments import Deployment
from ..redis.spec import Instance

_CHANGES = (Register.REDIS_CONFIGURED, Register.REDIS_RESTARTED, Register.SENTINEL_CHANGED, Register.CITUS_CONFIGURED)
_FIRST_CONTACTS = (Register.REDIS_REACHED, Register.CITUS_REACHED)


def format_run_summary(inventory: Inventory, problems: Sequence[Finding]) -> list[str]:
    """Return the end-of-run summary lines for each inspected deployment.

    The subject of each health problem is a host, "deployment NAME" or "Citus".
    """
    redis = result.read_latest(inventory.results)
    citus = inventory.results.get_status(Register.CITUS_CHECK)
    deployments = redis.deployments.values() if redis else ()
    lines = [line for each in deployments for line in _format_redis_summary(inventory, each, problems)]
    return lines + (_format_citus_summary(inventory, problems) if citus and citus.succeeded else [])


def list_disk_warnings(inventory: Inventory) -> list[Finding]:
    """Return the members that could not write at the final health check, which fails only for a primary."""
    return [
        warning.about(host)
        for verified in inventory.results.collect(Register.REDIS_VERIFIED, HealthResult).values()
        for host, member in verified.members.items()
        if member.disk_error
        for warning in find_persistence_problems({member.disk_error: "err"})
    ]


def _list_failed_hosts(inventory: Inventory, hosts: Iterable[str]) -> list[str]:
    """A failed host leaves the play, unless the failure is rescued. A host that was never reached has a warning."""
    results, variables = inventory.results, inventory.source.current
    gone = {*variables["ansible_play_hosts_all"]} - {*variables["ansible_play_hosts"]}
    return [
        host
        for host in dict.fromkeys(hosts)
        if any((status := results.get_status(each, host)) and status.failed for each in _CHANGES)
        or (host in gone and not any(results.is_unreachable(each, host) for each in _FIRST_CONTACTS))
    ]


def _format_health(
    inventory: Inventory,
    problems: Iterable[Finding],
    subject: str,
    hosts: Collection[str],
    observations: Iterable[HostObservation],
    unavailable: Sequence[str] = (),
) -> str:
    count = sum(problem.subject in {subject, *hosts} for problem in problems)
    states = [format_count(count, "warning")] if count else []
    states += [f"run failed on {', '.join(failed)}"] if (failed := _list_failed_hosts(inventory, hosts)) else []
    states += [f"{', '.join(unavailable)} unavailable"] if unavailable and not states else []
    # cache_files is true whether or not the files differ.
    is_pending = any(
        is_due for each in observations for part, is_due in each.needs_changes.items() if part != "cache_files"
    )
    states += ["changes pending"] if is_pending and inventory.source.current["ansible_check_mode"] else []
    return ", ".join(states) or "healthy"


def _collect_redis_members(
    inventory: Inventory, deployment: Deployment, observed: Mapping[str, RedisObservation]
) -> dict[str, Member]:
    members = {}
    for host, each in observed.items():
        if each.instance and (package := each.facts.packages.get(Instance(inventory[host]).flavor.server)):
            role = each.instance.role if deployment.traits.linked else "primary"
            members[host] = Member(role, versions.extract_upstream(package.version))
    # The final health check has seen the deployment after the changes.
    for host in deployment.instance_hosts:
        configured = inventory.results.get(Register.REDIS_CONFIGURED, ConfigResult, host)
        if configured and configured.available:
            members[host] = Member("primary", configured.version)
        if verified := inventory.results.get(Register.REDIS_VERIFIED, HealthResult, host):
            members |= verified.members
    return members


def _format_redis_summary(inventory: Inventory, deployment: Deployment, problems: Sequence[Finding]) -> list[str]:
    results, hosts, observed = inventory.results, deployment.instance_hosts, {}
    for host in hosts:
        found = (results.get(each, RedisObservation, host) for each in (Register.REDIS_OBSERVED, Register.OBSERVED))
        if observation := next((each for each in found if each and each.instance), None):
            observed[host] = observation
    members = _collect_redis_members(inventory, deployment, observed)
    if not members:
        return []
    primaries, replicas = (
        [host for host in hosts if members.get(host, Member()).role == role] for role in ("primary", "replica")
    )
    titles = {
        f"{Instance(inventory[host]).flavor.title} {each.version}".removeprefix(f"{flavors.REDIS.title} ")
        for host, each in members.items()
        if each.version
    }
    unknown = [host for host in hosts if host not in {*primaries, *replicas}]
    following = "".join(_format_following(inventory, host, observed.get(host)) for host in primaries)
    fields = {
        "Follows": following,
        "Follower" if following else "Primary": ", ".join(primaries) or "unknown",
        "Replicas": ", ".join(replicas) or ("" if unknown else "none"),
        "Not inspected": ", ".join(unknown),
        "Sentinels": ", ".join(f"{each.address}:{each.port}" for each in deployment.sentinels),
        "Master name": deployment.monitor if deployment.traits.has_sentinels else "",
        "Version": ", ".join(sorted(titles)),
        "Connect": _format_redis_cli(inventory, deployment, [*primaries, *hosts][0]),
    }
    servers = [*hosts, *(each.host for each in deployment.sentinels)]
    down = [host for host in hosts if members.get(host) == Member()]
    health = _format_health(inventory, problems, f"deployment {deployment.name}", servers, observed.values(), down)
    return _format_section(f"Redis deployment {deployment.name} ({deployment.traits.name}): {health}", fields)


def _format_following(inventory: Inventory, host: str, observed: RedisObservation | None) -> str:
    """Return the external primary that a host follows and its latest lag, or ""."""
    registers = (Register.REDIS_CONNECTIONS_VERIFIED, Register.REDIS_RESTARTED, Register.REDIS_CONFIGURED)
    views = [found.health for each in registers if (found := inventory.results.get(each, ConfigResult, host))]
    views += [observed.instance.health] if observed and observed.instance else []
    return next((str(each.following or "") for each in views if each), "")


def _format_redis_cli(inventory: Inventory, deployment: Deployment, host: str) -> str:
    instance, node = Instance(inventory[host]), deployment.get_node(host)
    bound = [each.removeprefix("-") for each in instance.bind]
    is_reachable = deployment.traits.linked or {node.address, "*", "0.0.0.0", "::", "::*"} & {*bound}
    address = node.address if is_reachable else convert_to_connect_address(bound[-1])
    words = [f"{instance.flavor.name}-cli", "-h", address, "-p", str(node.port)]
    if deployment.traits.has_slots:
        words += ["-c"]
    if deployment.has_tls_between_servers:
        words += ["--tls", "--cacert", f"{DIRECTORY}/{deployment.name}/{CA_FILE}"]
        client = certificates.get_client_certificate_paths(deployment.name)
        words += [] if deployment.clients == "no" else ["--cert", client.certificate, "--key", client.key]
    if not instance.default_user:
        words += ["--user", acl.ADMIN]
    return f"{' '.join(words)} --askpass (on {host})"


def _format_citus_summary(inventory: Inventory, problems: Sequence[Finding]) -> list[str]:
    # Import lazily: a run without Citus would compile these files for nothing.
    from ..citus.groups import select_primaries
    from ..citus.observation import Observation
    from ..citus.result import CitusCheck
    from ..citus.series import select_citus_packages
    from ..citus.spec import read_node

    cluster = inventory.results.require(Register.CITUS_CHECK, CitusCheck)
    nodes, observed = [node for node in cluster.nodes if node.is_present], {}
    for node in nodes:
        registers = (Register.CITUS_OBSERVED, Register.OBSERVED)
        found = (inventory.results.get(each, Observation, node.host) for each in registers)
        if observation := next((each for each in found if each and each.node), None):
            observed[node.host] = observation
    installed = {
        versions.extract_upstream(package.version)
        for host, each in observed.items()
        for package in select_citus_packages(read_node(inventory[host]), each.node_facts.packages).values()
    }
    if not any(installed):
        return []
    reports = {host: each.node for host, each in observed.items() if each.node}
    coordinator, *workers = primaries = select_primaries(nodes, reports)
    rotation = reports[coordinator.host].database.role if coordinator.host in reports else None
    login = f"-p {coordinator.port} -U {rotation.active if rotation else cluster.role} {cluster.database}"
    # A node's own machine needs a client certificate for TCP.
    is_reachable = inventory[coordinator.host].get("citus_client_networks")
    fields = {
        "Coordinator": coordinator.host,
        "Workers": ", ".join(node.host for node in workers) or "none",
        "Standbys": ", ".join(node.host for node in nodes if all(node.host != each.host for each in primaries)),
        "Version": ", ".join(sorted(filter(None, installed))),
        "Connect": f"psql -h {coordinator.address} {login}" if is_reachable else f"on {coordinator.host}, psql {login}",
    }
    health = _format_health(inventory, problems, "Citus", [node.host for node in nodes], observed.values())
    return _format_section(f"Citus database {cluster.database}: {health}", fields)


def _format_section(heading: str, fields: Mapping[str, str]) -> list[str]:
    return [heading, *(f"    {name:<14}{value}" for name, value in fields.items() if value)]
