"""Report ports, directories, systemd units and addresses that a deployment needs but cannot use on this host.

Each finding names the variable, its location, the conflict and the remedy.
"""

from __future__ import annotations

from collections.abc import Iterator

from ..endpoint import get_ip_version, has_address_overlap
from ..findings import Finding
from ..quoting import quote_shell
from . import overrides
from .observe import Usage
from .processes import Listener, Process
from .spec import Claims, DirectoryClaim, PortClaim

# These programs listen on behalf of a container, in a unit that all containers share.
PROXIES = ("docker-proxy", "rootlessport")
# Unit types that systemctl can stop, unlike sessions and containers.
UNITS = (".service", ".socket")


def find_conflicts(claims: Claims, usage: Usage) -> list[Finding]:
    """Return an error for each required port, directory, unit, address or file that is unavailable on the host."""
    found = [
        *_find_postgres_cluster_port_conflicts(claims, usage),
        *_find_port_conflicts(claims, usage),
        *_find_directory_conflicts(claims, usage),
        *_find_conflicts_at_next_boot(claims, usage),
        *overrides.find_conflicts(claims, usage),
        *_find_unavailable_bind_addresses(claims, usage),
    ]
    found += [
        Finding(
            "HOST_PREREQUISITE_MISSING",
            f"{claims.host} does not have {each.path}; run {each.made_by} first to create it",
        )
        for each in claims.prerequisites
        if each.path in usage.missing_prerequisites
    ]
    return list(dict.fromkeys(found))


# -- ports


def _find_port_conflicts(claims: Claims, usage: Usage) -> Iterator[Finding]:
    clusters = {cluster.unit for cluster in usage.clusters}
    for claim in claims.ports:
        for each in usage.listeners:
            if each.port != claim.port or not has_address_overlap(claim.addresses, each.address):
                continue
            if _is_managed(each, claims) or (each.process and each.process.unit in clusters):
                continue
            user = _describe_process(each.process) if each.process else f"an unidentified process of user {each.user}"
            yield Finding(
                "HOST_PORT_IN_USE",
                f"port {each.port} on {claims.host} is used by {user}; "
                f"{_describe_conflict_remedy(each.process, usage, each.port)}, or change {claim.variable}",
                subject=claim.label,
            )
            break


def _is_managed(listener: Listener, claims: Claims) -> bool:
    # If the process is not visible, only its user and that user's units are known.
    units = [listener.process.unit] if listener.process else listener.suspects
    return bool(set(units) & set(claims.managed_units))


def _describe_process(process: Process) -> str:
    """Describe a process by its systemd unit (or PID), executable and data directory, for an error message."""
    name = process.unit if process.unit.endswith(UNITS) else f"process {process.pid}"
    # Prefer argv[0]: on Debian, /usr/bin/redis-server is a symlink to a program with another name.
    details = [process.name if process.name.startswith("/") else process.program or process.name]
    if process.directory not in ("", "/"):
        details.append(f"data in {process.directory}")
    return f"{name} ({', '.join(each for each in details if each)})" if any(details) else name


def _quote_unit(unit: str) -> str:
    """Quote a unit name for a shell. It is read from a control group, which a user's own processes can name."""
    return ("-- " if unit.startswith("-") else "") + quote_shell(unit)


def _describe_conflict_remedy(process: Process | None, usage: Usage, port: int | None = None) -> str:
    if not process:
        return "stop it"
    if process.program.endswith(PROXIES):
        return f"stop the container that publishes it (docker ps --filter publish={port})"
    if process.unit.endswith(UNITS):
        text = f"stop and disable it (systemctl disable --now {_quote_unit(process.unit)})"
    else:
        text = "stop it and disable whatever starts it"
    shares_directory = process.pid in [each.pid for each in usage.servers]
    return f"{text} and move its data" if shares_directory else text


def _find_postgres_cluster_port_conflicts(claims: Claims, usage: Usage) -> Iterator[Finding]:
    """Yield an error for each unmanaged PostgreSQL cluster that uses a required port.

    Clusters on the same port share a Unix socket regardless of their addresses.
    """
    running = {each.process.unit for each in usage.listeners if each.process}
    for cluster in usage.clusters:
        is_running, starts_at_boot = cluster.unit in running, cluster.start == "auto"
        for claim in claims.ports:
            if cluster.name in claims.clusters or cluster.port != claim.port or not (is_running or starts_at_boot):
                continue
            version, _sep, name = cluster.name.partition("/")
            text = f"port {cluster.port} on {claims.host} is used by the PostgreSQL cluster {cluster.name}"
            text += f" (data in {cluster.directory})" + ("" if is_running else ", which is stopped but starts at boot")
            if wanted_versions := [each.split("/")[0] for each in claims.clusters if each.split("/")[1] == name]:
                yield Finding(
                    "HOST_POSTGRESQL_VERSION_MISMATCH",
                    f"{text}; Cistern does not migrate a cluster to PostgreSQL {wanted_versions[0]}",
                    f"Set postgresql_version to '{version}' to keep using that cluster, or change citus_instance and "
                    f"{claim.variable} to create a separate one",
                    "postgresql_version",
                )
                continue
            words = quote_shell(version, name)
            yield Finding(
                "HOST_POSTGRESQL_PORT_CONFLICT",
                f"{text}; change {claim.variable}, move that cluster to another port "
                f"(pg_conftool {words} set port N; pg_ctlcluster {words} restart), or drop it if "
                f"its data is not needed (pg_dropcluster --stop {words})",
                subject=claim.label,
            )


# -- directories


def _find_directory_conflicts(claims: Claims, usage: Usage) -> Iterator[Finding]:
    ports = {each.port for each in claims.ports}
    known = {each.process.pid for each in usage.listeners if each.process and each.port in ports}
    for claim in claims.directories:
        for process in usage.servers:
            # A Sentinel stores no data there. A process that also has the port is already reported.
            if process.unit in claims.managed_units or process.is_sentinel or process.pid in known:
                continue
            yield Finding(
                "HOST_DIRECTORY_IN_USE",
                f"{claim.path} on {claims.host} is used by {_describe_process(process)}; "
                f"{_describe_conflict_remedy(process, usage)}, or change {claim.variable}",
                subject=claim.label,
            )
            break


def _find_conflicts_at_next_boot(claims: Claims, usage: Usage) -> Iterator[Finding]:
    """Yield an error for each stopped but enabled Redis service that would take a needed port or directory at boot."""
    running = [each.unit for each in usage.servers] + [each.process.unit for each in usage.listeners if each.process]
    for each in usage.enabled_servers:
        if each.unit in running:
            continue
        claim: DirectoryClaim | PortClaim | None
        claim = next((candidate for candidate in claims.directories if candidate.path == each.directory), None)
        resource = f"the data directory {each.directory}"
        for port in claims.ports:
            if each.port == port.port and any(has_address_overlap(port.addresses, one) for one in each.addresses):
                claim, resource = port, f"port {each.port}"
        if claim:
            yield Finding(
                "HOST_CONFLICT_AT_BOOT",
                f"{resource} on {claims.host} is also used by {each.unit} ({each.program} {each.conf}), which is "
                f"stopped but starts at boot; disable it (systemctl disable {_quote_unit(each.unit)}), or change "
                f"{claim.variable}",
                subject=claim.label,
            )


# -- addresses


def _find_unavailable_bind_addresses(claims: Claims, usage: Usage) -> Iterator[Finding]:
    for claim in claims.binds:
        missing = [each for each in claim.addresses if each in usage.unbindable_addresses]
        if not missing:
            continue
        own = usage.local_addresses
        proposed = (_suggest_local_address(each, own) if each in missing else each for each in claim.addresses)
        suggestions = [each for each in dict.fromkeys(proposed) if each]
        value = (
            f"[{', '.join(suggestions or ['127.0.0.1'])}]" if claim.is_list else [*suggestions, "<local address>"][0]
        )
        yield Finding(
            "HOST_ADDRESS_MISSING",
            f"{claims.host} does not have the address {' or '.join(missing)} "
            f"(it has {', '.join(own) or 'only loopback addresses'}); set {claim.variable}: {value}",
            subject=claim.label,
        )


def _suggest_local_address(address: str, own: list[str]) -> str | None:
    return next((each for each in own if get_ip_version(address) in (get_ip_version(each), None)), None)
