"""Find the exporters and cache jobs that could not connect to their Redis server after this run."""

from __future__ import annotations

from collections.abc import Iterator

from ...module_utils.host.dependents import Dependent
from ...module_utils.host.endpoint import has_address_overlap
from ...module_utils.host.findings import Finding
from ..ansible_compat import Variables
from ..host.dependents import refuse_disconnection
from .deployments import Deployment, Deployments
from .reporting import affect, merge_hosts
from .scope import Scope
from .spec import REQUIRED, Instance, Sentinel, Spec
from .tls import Observed, get_instance_report


def find_broken_dependents(
    spec: Spec, deployments: Deployments, observed: Observed, play: Variables, scope: Scope | None = None
) -> list[Finding]:
    """Return the errors for the inspected hosts. `play` has the variables of the play."""
    errors: list[Finding] = []
    instances = scope.instances if scope else spec.instances
    for name, result in observed.items():
        if not (result and result.facts.dependents and name in spec.hosts):
            continue
        # A machine has one exporter, and each instance has its own cache jobs.
        owners = ["", *([spec.instances[name].service_name] if name in instances else [])]
        servers = [pair for pair in _list_servers(spec, deployments) if pair[0].machine == spec.hosts[name].machine]
        broken = [
            each
            for each in result.facts.dependents
            if each.product == "redis" and each.instance in owners
            if not (scope and _may_use_other_deployment(each, [server for server, _spec in servers], scope, observed))
            if not any(_accepts(server, deployment, each) for server, deployment in servers)
        ]
        errors += (affect(error, [name]) for error in refuse_disconnection(broken, play))
    return merge_hosts(errors, ())


def _may_use_other_deployment(
    client: Dependent, servers: list[Instance | Sentinel], scope: Scope, observed: Observed
) -> bool:
    """Whether an exporter's port is unknown to the scope, and its machine has `servers` that the run leaves alone."""
    own = [
        each for each in servers if each.name in (scope.sentinels if isinstance(each, Sentinel) else scope.instances)
    ]
    reports = filter(None, (get_instance_report(observed, each.name) for each in own))
    ports = {str(port) for each in own for port in (each.port, each.tls_port)}
    ports |= {report.rollout.announced[1] or "" for report in reports if report.rollout}
    return len(own) < len(servers) and not client.instance and str(client.port) not in ports


def _list_servers(spec: Spec, deployments: Deployments) -> Iterator[tuple[Instance | Sentinel, Deployment]]:
    for name, declared in spec.deployments.items():
        yield from ((server, deployments[name]) for server in declared.servers)


def list_open_ports(server: Instance | Sentinel, deployment: Deployment, has_certificate: bool = True) -> list[int]:
    """Return the ports that accept a client at the TLS level of this run. A Sentinel has only one."""
    if isinstance(server, Sentinel):
        has_plain, has_tls = not deployment.has_tls_between_servers, deployment.has_tls_between_servers
    else:
        has_plain, has_tls = deployment.tls != REQUIRED, deployment.has_tls
    is_authenticated = has_certificate or deployment.clients != "yes"
    return [*([server.port] if has_plain else []), *([server.tls_port] if has_tls and is_authenticated else [])]


def _accepts(server: Instance | Sentinel, deployment: Deployment, client: Dependent) -> bool:
    # A server with TLS is reached at redis_address, which may be a name or be translated.
    return client.port in list_open_ports(server, deployment, client.has_client_certificate) and (
        client.address == server.address or has_address_overlap(server.bind, client.address)
    )
