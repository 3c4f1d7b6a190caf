"""The ports, directories, units, addresses and DNS names that the Citus nodes require on their machines. Pure."""

from __future__ import annotations

from collections.abc import Sequence

from ...module_utils.host.claims.spec import Claims, DirectoryClaim, PortClaim, UnitClaim
from ...module_utils.host.endpoint import is_host_name
from ..common.hostvars import Machine
from ..host.claims import claim_addresses, list_bound_host_names
from ..host.names import NamedServer
from .spec import Node


def build_claims(nodes: Sequence[Node]) -> dict[str, Claims]:
    """Return {host: its claims} for the nodes that are not marked for removal."""
    present = [node for node in nodes if node.is_present]
    peers = {node.address for node in present if is_host_name(node.address) and len(present) > 1}
    by_machine: dict[Machine, list[Node]] = {}
    for node in nodes:
        by_machine.setdefault(node.machine, []).append(node)
    return {node.host: _build_node_claims(node, by_machine[node.machine], peers) for node in present}


def _build_node_claims(node: Node, neighbors: Sequence[Node], peers: set[str]) -> Claims:
    locate = node.declared.locate
    ports = [("citus_port", node.port, node.bind)]
    ports += [("citus_pgbouncer_port", node.pgbouncer.port, node.bind)] if node.pgbouncer else []
    ports += [("citus_patroni_port", node.patroni.port, node.bind[:1])] if node.patroni else []
    units = [unit for each in neighbors for unit in (each.postgresql_unit, each.patroni_unit)]
    binds = [claim_addresses(locate("citus_bind"), "citus_bind", node.bind)]
    return Claims(
        host=node.host,
        managed_units=[*units, *([node.pgbouncer_unit] if node.pgbouncer else [])],
        ports=[PortClaim(locate(variable), variable, port, addresses) for variable, port, addresses in ports],
        directories=[DirectoryClaim(locate("citus_data_dir"), "citus_data_dir", node.data_dir)],
        # With Patroni, postgresql@ is masked.
        units=[] if node.has_ha else [UnitClaim(locate("citus_instance"), node.unit, "/usr/bin/pg_ctlcluster")],
        binds=binds,
        clusters=[f"{each.postgresql_version}/{each.cluster}" for each in neighbors],
        names=sorted({*peers, *list_bound_host_names(binds)}),
        needs_reverse_names=bool(peers),
    )


def list_named_servers(nodes: Sequence[Node]) -> list[NamedServer]:
    """Return the nodes that are addressed by a host name and are not marked for removal."""
    present = [node for node in nodes if node.is_present]
    # The operator's rules may admit the nodes by their addresses.
    has_own_rules = any(rule.method in ("cert", "trust") for node in present for rule in node.hba)
    return [
        NamedServer(
            name=node.address,
            host=node.host,
            machine=node.machine,
            label=node.declared.locate("citus_address"),
            variable="citus_address",
            bind=node.bind,
            bind_variable="citus_bind",
            uses_first_address=False,
            is_shared=len(present) > 1,
            needs_reverse_name=not has_own_rules,
        )
        for node in present
        if is_host_name(node.address)
    ]
