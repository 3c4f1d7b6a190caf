"""Validate the monitoring variables."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Collection, Iterator, Sequence

from ...module_utils.host.endpoint import is_loopback
from ...module_utils.host.findings import Finding
from ..common import role_files, validation
from ..common.hostvars import HostVariables
from .spec import THRESHOLDS, Host, group_by_machine, list_machine_exporters, list_redis_uris, sort_as_listed

# Prometheus syntax for durations and sizes.
RUNBOOK_URL = r"https?://(?:[^\s{}]|\{alert\})+"
TIME, SIZE = r"(\d+(y|w|d|h|m|s|ms))+", r"\d+(B|KB|MB|GB|TB)"


def check_monitoring_is_enabled(variables: HostVariables, is_removing: bool) -> Finding | None:
    inventory = variables.inventory
    names = dict.fromkeys([variables.name, *inventory.servers])
    if missing := [name for name in names if not inventory[name].get_optional_boolean("cistern_monitoring")]:
        error = Finding(
            "MONITORING_NOT_ENABLED",
            "must be true for Cistern to manage Prometheus and the exporters",
            "Set it for all hosts, in group_vars/all",
            "cistern_monitoring",
        )
        return validation.name_hosts(error, missing)
    if inventory.is_monitored or is_removing:
        return None
    return Finding(
        "INVENTORY_GROUP_MISSING",
        "is true, but the group monitoring has no hosts",
        "Add the host that will run Prometheus to that group, or select another group with cistern_groups. "
        "To use your own Prometheus, set monitoring_external_addresses and monitoring_external_dir",
        "cistern_monitoring",
    )


def validate_monitoring_variables(hosts: Sequence[Host]) -> list[Finding]:
    """Return each error once, with the affected hosts."""
    found = [(error, host.name) for host in hosts for error in _validate_host(host)]
    for members in group_by_machine(hosts):
        errors = [*_find_differences(members), *_find_port_conflicts(members)]
        found += [(error, host.name) for error in errors for host in members]
    return validation.merge_by_host(found, len(hosts))


def _find_differences(members: Sequence[Host]) -> Iterator[Finding]:
    """Yield an error for each setting that differs between the inventory hosts of a machine."""
    for exporters in zip(*(host.settings.list_exporters() for host in members), strict=True):
        if len(set(exporters)) > 1:
            problem = "differs between inventory hosts on one machine; set the same value for all of them"
            yield Finding("MONITORING_PORT_MISMATCH", problem, subject=exporters[0].variable)
    if len({host.settings.manage_node_exporter for host in members}) > 1:
        problem = "differs between inventory hosts on one machine; set the same value for all of them"
        yield Finding("VAR_DIFFERS_BETWEEN_HOSTS", problem, subject="monitoring_manage_node_exporter")
    addresses = dict.fromkeys(host.address for host in members)
    if len(addresses) > 1:
        yield Finding(
            "MONITORING_ADDRESS_MISMATCH",
            f"the inventory hosts on one machine have different addresses, {' and '.join(addresses)}; set this "
            "variable for all of these hosts to the one address that Prometheus should scrape",
            subject="monitoring_address",
        )


def _find_port_conflicts(members: Sequence[Host]) -> Iterator[Finding]:
    """Yield an error for each monitoring port that another service or database on the machine uses."""
    used = {int(uri.rpartition(":")[2]): f"Redis at {uri}" for uri in list_redis_uris(members)}
    used |= {host.node.port: "citus_port" for host in members if host.node}
    has_prometheus, by_host = any(host.runs_prometheus for host in members), []
    for host in members:
        node_exporter, *others = list_machine_exporters(host, members)
        services = [node_exporter, *(host.settings.list_prometheus_services() if has_prometheus else []), *others]
        by_host.append([(host, service) for service in services])
    for choices in zip(*by_host, strict=True):
        host, service = next(
            ((host, each) for host, each in choices if each.variable in host.declared.values), choices[0]
        )
        if service.port in used:
            problem = (
                f"port {service.port} is already used by {used[service.port]} on this machine; choose another port"
            )
            yield Finding("MONITORING_PORT_CONFLICT", problem, subject=host.declared.locate(service.variable))
        used.setdefault(service.port, service.variable)


def _validate_host(host: Host) -> Iterator[Finding]:
    settings, locate = host.settings, host.declared.locate
    options = role_files.load_role_argument_spec("monitoring")
    yield from validation.validate_variables(host.declared, options, home="group_vars/all")
    if is_loopback(host.address):
        problem = f"{host.address} is a loopback address; set an address that other machines can reach"
        yield Finding("MONITORING_ADDRESS_LOOPBACK", problem, subject=locate("monitoring_address"))
    elif not _is_ip_address(host.address):
        yield describe_unresolved_address(host.address).about(locate("monitoring_address"))
    for each in [*settings.list_prometheus_services(), *settings.list_exporters()]:
        if not 1 <= each.port <= 65535:
            yield Finding(
                "VAR_OUT_OF_RANGE", f"must be from 1 to 65535, not {each.port}", subject=locate(each.variable)
            )
    for variable, value, pattern, example in (
        ("monitoring_scrape_interval", settings.scrape_interval, TIME, "15s"),
        ("monitoring_retention", settings.retention, TIME, "30d"),
        ("monitoring_runbook_url", settings.runbook_url, RUNBOOK_URL, "https://docs.example.com/alerts"),
        ("monitoring_retention_size", settings.retention_size, f"({SIZE})?", "50GB"),
    ):
        if not re.fullmatch(pattern, value):
            problem = f"must be a value such as {example}, not {value!r}"
            yield Finding("VAR_INVALID_FORMAT", problem, subject=locate(variable))
    if not _is_ip_address(settings.bind):
        problem = f"must be an IP address, not {settings.bind!r}"
        yield Finding("VAR_INVALID_ADDRESS", problem, subject=locate("monitoring_bind"))
    yield from validation.validate_thresholds(host.declared, "monitoring_thresholds", THRESHOLDS)
    yield from _validate_alertmanager_receivers(host)


def describe_unresolved_address(name: str) -> Finding:
    return Finding(
        "MONITORING_ADDRESS_UNRESOLVED",
        f"the controller cannot resolve {name!r} to one IP address",
        "Set this variable to the IP address at which Prometheus reaches the machine",
    )


def _is_ip_address(text: str) -> bool:
    try:
        return bool(ipaddress.ip_address(text))
    except ValueError:
        return False


def _validate_alertmanager_receivers(host: Host) -> Iterator[Finding]:
    """Yield the errors in the Alertmanager receivers and route.

    Only names are shown, because receivers can contain secrets.
    """
    names = [each.get("name") if isinstance(each, dict) else None for each in host.settings.receivers]
    label = host.declared.locate("monitoring_receivers")
    for number, name in enumerate(names, 1):
        if not isinstance(name, str) or not name:
            problem = f"entry {number} has no name; use Alertmanager's receiver format"
            yield Finding("MONITORING_RECEIVER_UNNAMED", problem, subject=label)
        elif names.index(name) < number - 1:
            yield Finding("MONITORING_RECEIVER_DUPLICATE", f"{name!r} appears twice", subject=label)
    wanted = host.settings.route.get("receiver")
    if wanted is not None and wanted not in names:
        problem = f"receiver {wanted!r} is not defined in monitoring_receivers"
        yield Finding("MONITORING_RECEIVER_UNKNOWN", problem, subject=host.declared.locate("monitoring_route"))


def list_warnings(hosts: Sequence[Host], playing: Collection[str]) -> list[Finding]:
    """Return warnings about servers that are not monitored and about machines that this run does not configure.

    `playing` has the hosts in the play.
    """
    found = []
    for members in group_by_machine(hosts):
        prometheus_hosts = [host.name for host in members if host.runs_prometheus]
        if prometheus_hosts and not any(name in playing for name in prometheus_hosts):
            skipped = Finding(
                "MONITORING_HOST_SKIPPED",
                "monitoring setup skipped, because this host shares a machine with the Prometheus host "
                f"{prometheus_hosts[0]}, which is not in this run",
                "Include both hosts",
            )
            found += [skipped.about(host.name) for host in members if host.name in playing]
        unscraped = Finding(
            "MONITORING_POSTGRESQL_NOT_SCRAPED",
            "this PostgreSQL server is not monitored; the exporter scrapes only one server per machine",
        )
        found += [unscraped.about(host.name) for host in sort_as_listed(members) if host.node][1:]
    return [each.as_warning() for each in found]
