"""Apply the guard's rule for logins and ports to a Citus cluster. Pure."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

from ...module_utils.citus.inspection.spec import CitusObservation, NodeDrift
from ...module_utils.host import access
from ...module_utils.host.access import Revocation
from ...module_utils.host.endpoint import Endpoint
from ...module_utils.host.findings import Finding
from .spec import Node

# The runs that apply the whole inventory, and the others that apply pg_hba.conf. "" is a routine run.
PROVISIONING = ("", "citus_upgrade")
CONFIGURING = ("citus_remove", "citus_restart", "citus_rotate")


def find_lockouts(
    nodes: Sequence[Node],
    observed: Mapping[str, CitusObservation],
    operation: str,
    confirmed: Sequence[str],
    has_proxies: bool,
) -> list[Finding]:
    """Clients log in at the coordinator, so a worker with another password has only missed a change."""
    found: dict[str, list[Revocation]] = {}
    for node in nodes if operation in (*PROVISIONING, *CONFIGURING) else ():
        if not (node.is_present and (result := observed.get(node.host)) and (report := result.node)):
            continue
        own = [*report.revocations, *(result.catalog.revocations if result.catalog else ())]
        is_provisioning = operation in PROVISIONING
        has_logins = is_provisioning and node.is_coordinator and not (report.member and report.member.role == "standby")
        if report.database.role and report.database.role.has_other_password:
            rotation = (
                f"To change it without an outage, run cistern.core.citus_rotate -e cistern_target={node.database}."
            )
            own.append(Revocation(node.user, rotation, is_password=True))
        found[node.host] = [each for each in own if has_logins or not each.is_password]
        found[node.host] += _find_closed_ports(node, report, has_proxies) if is_provisioning else ()
        if proxies := sorted({*report.api_clients} - {each.address for each in nodes}):
            alternative = (
                "Restore citus_proxy_port. To remove a proxy, run cistern.core.app_env and cistern.core.citus_proxy "
                "first."
            )
            found[node.host].append(Revocation("stop admitting a running proxy", alternative, proxies))
    return access.find_lockouts(found, nodes[0].database, confirmed)


def _find_closed_ports(node: Node, report: NodeDrift, has_proxies: bool) -> Iterator[Revocation]:
    # The proxies follow when PgBouncer is disabled.
    pooler = node.pgbouncer.port if node.pgbouncer else report.pgbouncer_port if has_proxies else None
    listeners = [Endpoint(address, port) for address in node.bind for port in filter(None, (node.port, pooler))]
    yield from access.find_closed_ports(report.connections, listeners)
