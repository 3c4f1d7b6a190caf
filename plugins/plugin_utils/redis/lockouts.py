"""Apply the guard's rule for logins and ports to the Redis deployments, after this run's TLS step is known."""

from __future__ import annotations

from collections.abc import Collection, Iterator

from ...module_utils.host import access
from ...module_utils.host.access import Revocation
from ...module_utils.host.endpoint import Endpoint
from ...module_utils.host.findings import Finding
from ...module_utils.redis.instance.results import InstanceReport
from ...module_utils.redis.sentinel.results import SentinelReport
from .dependents import list_open_ports
from .deployments import Deployment, Deployments
from .spec import Instance, Sentinel, Spec
from .tls import Observed, has_tls_between_servers

# The runs that apply the whole inventory. "" is a routine run.
GUARDED_OPERATIONS = ("", "redis_promote", "redis_rotate", "redis_upgrade")
Reports = list[tuple[Instance | Sentinel, InstanceReport | SentinelReport]]


def find_lockouts(
    spec: Spec, deployments: Deployments, observed: Observed, operation: str, confirmed: Collection[str]
) -> Iterator[Finding]:
    for name, deployment in deployments.items() if operation in GUARDED_OPERATIONS else ():
        reports: Reports = [
            (server, report)
            for server in spec.deployments[name].servers
            if (result := observed.get(server.name))
            and (report := result.sentinel if isinstance(server, Sentinel) else result.instance)
        ]
        found: dict[str, list[Revocation]] = {}
        tls_steps = [*_find_tls_steps(deployment, reports)]
        for server, report in reports:
            ports = list_open_ports(server, deployment)
            listeners = [Endpoint(address, port) for address in server.bind for port in ports]
            found.setdefault(server.name, []).extend(
                [
                    *(each for each in report.revocations if not (each.is_password and operation == "redis_rotate")),
                    *(tls_steps or access.find_closed_ports(report.connections, listeners)),
                ]
            )
        yield from access.find_lockouts(found, name, confirmed)


def _find_tls_steps(deployment: Deployment, reports: Reports) -> Iterator[Revocation]:
    """Yield the steps of a TLS change that clients cannot precede, unless an earlier run has begun them."""
    instances = [report for _server, report in reports if isinstance(report, InstanceReport) and report.tls]
    clients = [each.client for _server, report in reports for each in report.connections]
    is_discovered = deployment.traits.has_sentinels or deployment.traits.has_slots
    has_moved = any(has_tls_between_servers(each.tls) == deployment.has_tls_between_servers for each in instances)
    if instances and is_discovered and not has_moved and (clients or any(each.has_keys for each in instances)):
        part = "Sentinels" if deployment.traits.has_sentinels else "Cluster bus"
        yield Revocation(
            f"move the {part} to {'TLS' if deployment.has_tls_between_servers else 'plaintext'}",
            "Sentinel and Cluster clients must switch at the same time, so confirm this step when you can run "
            "cistern.core.app_env and restart them. Clients of the proxy need no change.",
            clients,
        )
    if deployment.clients == "yes" and not any(each.requires_client_certificates for each in instances):
        encrypted = [
            each.client for server, report in reports for each in report.connections if each.port == server.tls_port
        ]
        if encrypted:
            alternative = "Run cistern.core.app_env and restart the applications first, so that they present one."
            yield Revocation("require client certificates", alternative, encrypted)
