"""The ports, directories, units, addresses and DNS names that Redis and Sentinel require on each machine."""

from __future__ import annotations

import dataclasses
from collections.abc import Iterator

from ...module_utils.host.claims.spec import BindClaim, Claims, DirectoryClaim, PortClaim, UnitClaim
from ...module_utils.host.endpoint import is_host_name, normalize_host_name
from ..common.hostvars import Machine
from ..common.validation import parse_integer_or_default
from ..host.claims import claim_addresses, list_bound_host_names
from ..host.names import NamedServer
from .scope import Scope
from .spec import OFF, REQUIRED, Instance, Sentinel, Spec

# The variable that replaces each command-line option of a server. The key "" covers all other options.
OPTIONS = {
    "bind": "redis_bind",
    "port": "redis_port",
    "requirepass": "redis_password",
    "masterauth": "redis_password",
    "dir": "redis_data_dir",
    "logfile": "redis_log_file",
    "cluster-enabled": "redis_mode",
    "replicaof": "redis_mode",
    "slaveof": "redis_mode",
    "daemonize": "",
    "include": "the included settings in redis_config",
    "": "{} in redis_config",
}
SENTINEL_OPTIONS = {
    **OPTIONS,
    "bind": "redis_sentinel_bind",
    "port": "redis_sentinel_port",
    "requirepass": "redis_sentinel_password",
    "logfile": "redis_sentinel_log_file",
    "": "{} in sentinel.conf",
}


def list_claims(spec: Spec, scope: Scope | None = None) -> dict[str, Claims]:
    """Return {host: the resources that its instance and Sentinel require}, for all servers or those in `scope`."""
    units: dict[Machine, set[str]] = {}
    for server in spec.servers:
        units.setdefault(server.machine, set()).add(server.unit)
    # A Sentinel uses TLS if its deployments do, regardless of its own host's variables.
    with_tls = {
        sentinel.name
        for each in spec.deployments.values()
        if any(instance.tls == REQUIRED for instance in each.instances)
        for sentinel in each.sentinels
    }
    names, found = _list_peer_names_by_machine(spec), {}
    instances = spec.instances.keys() & (scope.instances if scope else spec.instances)
    sentinels = spec.sentinels.keys() & (scope.sentinels if scope else spec.sentinels)
    for name, host in spec.hosts.items():
        parts = [_claim_instance(spec.instances[name])] if name in instances else []
        parts += [_claim_sentinel(spec.sentinels[name], name in with_tls)] if name in sentinels else []
        if parts:
            binds = [bind for part in parts for bind in part.binds]
            found[name] = dataclasses.replace(
                parts[0],
                managed_units=sorted(units[host.machine]),
                ports=[port for part in parts for port in part.ports],
                units=[unit for part in parts for unit in part.units],
                binds=binds,
                names=sorted({*names.get(host.machine, ()), *list_bound_host_names(binds)}),
            )
    return found


def _claim_port(server: Instance | Sentinel, variable: str, port: int) -> PortClaim:
    return PortClaim(server.declared.locate(variable), variable, port, server.bind)


def _claim_addresses(server: Instance | Sentinel, variable: str) -> list[BindClaim]:
    """The controller may have another view of DNS than the members, so the machine must have the resolved address."""
    resolved = server.resolved_address
    found = [claim_addresses(server.locate(variable), variable, [each for each in server.bind if each != resolved])]
    if resolved:
        label = f"{server.given_address}, as resolved by the controller"
        found.append(claim_addresses(label, "redis_address", [resolved], is_list=False))
    return found


def _claim_instance(each: Instance) -> Claims:
    ports, binds = [_claim_port(each, "redis_port", each.port)], []
    if each.tls != OFF:
        ports.append(_claim_port(each, "redis_tls_port", each.tls_port))
    for layer, values in each.layers.items():
        if each.tls == OFF and (port := parse_integer_or_default(values.get("tls-port"), 0)):
            ports.append(PortClaim(each.locate("tls-port", layer), "tls-port", port, each.bind))
        if source := values.get("bind-source-addr"):
            label = each.locate("bind-source-addr", layer)
            binds.append(claim_addresses(label, "bind-source-addr", [str(source)], is_list=False))
    if each.bus_port:
        ports.append(_claim_port(each, "cluster-port", each.bus_port))
    program = each.flavor.format_program_path("server")
    return Claims(
        each.name,
        ports=ports,
        directories=[DirectoryClaim(each.locate("redis_data_dir"), "redis_data_dir", each.data_dir)],
        units=[UnitClaim(each.locate("redis_instance"), each.unit, program, each.conf_path, each.flavor.name, OPTIONS)],
        binds=[*binds, *_claim_addresses(each, "redis_bind")],
    )


def _claim_sentinel(each: Sentinel, uses_tls: bool) -> Claims:
    ports = [_claim_port(each, "redis_sentinel_port", each.port)]
    if uses_tls:
        ports.append(_claim_port(each, "redis_sentinel_tls_port", each.tls_port))
    program = each.flavor.format_program_path("sentinel")
    return Claims(
        each.name,
        ports=ports,
        units=[UnitClaim("redis_sentinel", each.unit, program, each.conf_path, each.flavor.name, SENTINEL_OPTIONS)],
        binds=_claim_addresses(each, "redis_sentinel_bind"),
    )


def _list_peer_names_by_machine(spec: Spec) -> dict[Machine, set[str]]:
    """Return the server names that each machine must resolve to reach its Redis peers."""
    found: dict[Machine, set[str]] = {}
    for deployment in spec.deployments.values():
        servers = deployment.servers if deployment.mode.linked else []
        names = {normalize_host_name(each.address) for each in servers if is_host_name(each.address)}
        for each in servers:
            found.setdefault(each.machine, set()).update(names)
    return found


def list_named_servers(spec: Spec) -> Iterator[NamedServer]:
    """Yield each instance and Sentinel that its peers address by a host name."""
    for deployment in spec.deployments.values():
        is_shared = len({each.machine for each in deployment.servers}) > 1
        for each in deployment.servers if deployment.mode.linked else ():
            if is_host_name(each.address):
                yield NamedServer(
                    name=normalize_host_name(each.address),
                    host=each.name,
                    machine=each.machine,
                    label=each.locate("redis_address"),
                    variable="redis_address",
                    bind=each.bind,
                    bind_variable="redis_sentinel_bind" if isinstance(each, Sentinel) else "redis_bind",
                    uses_first_address=True,
                    is_shared=is_shared,
                )
