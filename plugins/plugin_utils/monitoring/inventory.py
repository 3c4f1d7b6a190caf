"""Validate the monitoring variables, assign services to machines, and build the scrape targets."""

import ipaddress
import re
from urllib.parse import urlsplit

from ...module_utils.host.endpoint import LOOPBACK, Endpoint
from ..common import validation
from ..common.validation import format_variable_with_location, parse_integer_or_default
from .host import MACHINE_VARIABLES

PORTS = (
    "monitoring_prometheus_port",
    "monitoring_alertmanager_port",
    "monitoring_node_exporter_port",
    "monitoring_redis_exporter_port",
    "monitoring_postgresql_exporter_port",
)
# Prometheus syntax for durations and sizes.
TIME, SIZE = r"(\d+(y|w|d|h|m|s|ms))+", r"\d+(B|KB|MB|GB|TB)"
EXPORTERS = ("node", "redis", "postgresql")


def validate_monitoring_variables(hosts, options, thresholds):
    """Validate the monitoring variables, and return the errors, each with the affected hosts.

    `thresholds` contains the default thresholds.
    """
    found: dict = {}
    for host in hosts:
        for text in (
            *validation.validate_variables(host, options, home="group_vars/all"),
            *_validate_host(host, options, thresholds),
        ):
            found.setdefault(text, []).append(host.name)
    for members in group_hosts_by_machine(hosts).values():
        for variable in MACHINE_VARIABLES:
            if len({str(host.get(variable, options)) for host in members}) > 1:
                text = (
                    f"[MONITORING_PORT_MISMATCH] {variable}: differs between inventory hosts on one machine; "
                    "set the same value for all of them"
                )
                found.setdefault(text, []).extend(host.name for host in members)
        addresses = dict.fromkeys(host.get_address() for host in members)
        if len(addresses) > 1:
            text = (
                "[MONITORING_ADDRESS_MISMATCH] monitoring_address: the inventory hosts on one machine have different "
                f"addresses, {' and '.join(addresses)}; set this variable for all of these hosts to the one address "
                "that Prometheus should scrape"
            )
            found.setdefault(text, []).extend(host.name for host in members)
        for text in _find_port_conflicts(members, options):
            found.setdefault(text, []).extend(host.name for host in members)
    host_count = len(hosts)
    return [
        text if len(names) == host_count > 1 else f"{text} [{', '.join(dict.fromkeys(names))}]"
        for text, names in found.items()
    ]


def _find_port_conflicts(members, options):
    """Yield an error for each monitoring port that another service or database on the machine uses."""
    used = {}
    for host in members:
        servers = [(host.instance or {}).get("uri"), host.sentinel]
        used.update({urlsplit(uri).port: f"Redis at {uri}" for uri in servers if uri})
        if host.node:
            used[parse_integer_or_default(host.node["port"], 0)] = "citus_port"
    has_prometheus = any(host.watches for host in members)
    wanted = {
        "monitoring_node_exporter_port": True,
        "monitoring_prometheus_port": has_prometheus,
        "monitoring_alertmanager_port": has_prometheus,
    }
    wanted["monitoring_redis_exporter_port"] = any(host.instance or host.sentinel for host in members)
    wanted["monitoring_postgresql_exporter_port"] = any(host.node for host in members)
    for variable in [name for name, runs in wanted.items() if runs]:
        host = next((each for each in members if variable in each.values), members[0])
        port = parse_integer_or_default(host.get(variable, options), 0)
        if port in used:
            yield (
                f"[MONITORING_PORT_CONFLICT] {format_variable_with_location(host, variable)}: "
                f"port {port} is already used by {used[port]} on this machine; choose another port"
            )
        used.setdefault(port, variable)


def _validate_host(host, options, thresholds):
    if not _is_ip_address(host.get_address()):
        yield (
            f"[VAR_INVALID_ADDRESS] {format_variable_with_location(host, 'monitoring_address')}: "
            f"{host.get_address()!r} is not an IP address; "
            "set the address at which Prometheus reaches this machine"
        )
    elif ipaddress.ip_address(host.get_address()).is_loopback:
        label = format_variable_with_location(host, "monitoring_address")
        yield (
            f"[MONITORING_ADDRESS_LOOPBACK] {label}: {host.get_address()} is a loopback address; "
            "set an address that other machines can reach"
        )
    for variable in PORTS:
        number = parse_integer_or_default(host.get(variable, options), 1)
        if not 1 <= number <= 65535:
            yield (
                f"[VAR_OUT_OF_RANGE] {format_variable_with_location(host, variable)}: must be from 1 to 65535, "
                f"not {number}"
            )
    for variable, pattern, example in (
        ("monitoring_scrape_interval", TIME, "15s"),
        ("monitoring_retention", TIME, "30d"),
        ("monitoring_retention_size", f"({SIZE})?", "50GB"),
    ):
        value = host.get(variable, options)
        if isinstance(value, str) and not re.fullmatch(pattern, value):
            yield (
                f"[VAR_INVALID_FORMAT] {format_variable_with_location(host, variable)}: "
                f"must be a value such as {example}, not {value!r}"
            )
    bind = host.get("monitoring_bind", options)
    if isinstance(bind, str) and not _is_ip_address(bind):
        yield (
            f"[VAR_INVALID_ADDRESS] {format_variable_with_location(host, 'monitoring_bind')}: must be an IP address, "
            f"not {bind!r}"
        )
    yield from validation.validate_thresholds(host, "monitoring_thresholds", thresholds)
    yield from _validate_alertmanager_receivers(host, options)


def _is_ip_address(text):
    try:
        return bool(ipaddress.ip_address(text))
    except ValueError:
        return False


def _validate_alertmanager_receivers(host, options):
    """Yield the errors in the Alertmanager receivers and route.

    Only names are shown, because receivers can contain secrets.
    """
    receivers = host.get("monitoring_receivers", options)
    if not isinstance(receivers, list):
        return
    names = [each.get("name") if isinstance(each, dict) else None for each in receivers]
    for number, name in enumerate(names, 1):
        if not isinstance(name, str) or not name:
            yield (
                f"[MONITORING_RECEIVER_UNNAMED] {format_variable_with_location(host, 'monitoring_receivers')}: "
                f"entry {number} has no name; use Alertmanager's receiver format"
            )
        elif names.index(name) < number - 1:
            yield (
                f"[MONITORING_RECEIVER_DUPLICATE] {format_variable_with_location(host, 'monitoring_receivers')}: "
                f"{name!r} appears twice"
            )
    route = host.get("monitoring_route", options)
    wanted = route.get("receiver") if isinstance(route, dict) else None
    if wanted is not None and wanted not in names:
        yield (
            f"[MONITORING_RECEIVER_UNKNOWN] {format_variable_with_location(host, 'monitoring_route')}: "
            f"receiver {wanted!r} is not defined in monitoring_receivers"
        )


def list_warnings(hosts, playing):
    """Return warnings about servers that are not monitored and about machines that this run does not configure.

    `playing` lists the hosts in the play.
    """
    found = []
    for members in group_hosts_by_machine(hosts).values():
        prometheus_hosts = [host.name for host in members if host.watches]
        for host in members:
            if prometheus_hosts and host.name in playing and not set(prometheus_hosts) & set(playing):
                found.append(
                    f"[MONITORING_HOST_SKIPPED] {host.name}: monitoring setup skipped, because this host shares a "
                    f"machine with the Prometheus host {prometheus_hosts[0]}, which is not in this run. Include both "
                    "hosts"
                )
        for host in [host for host in members if host.node][1:]:
            found.append(
                f"[MONITORING_POSTGRESQL_NOT_SCRAPED] {host.name}: this PostgreSQL server is not monitored; "
                "the exporter scrapes only one server per machine"
            )
    return found


def group_hosts_by_machine(hosts):
    """Return {machine: its inventory hosts}, in the order of the inventory."""
    found: dict = {}
    for host in hosts:
        found.setdefault(host.machine, []).append(host)
    return found


def assign_monitoring_services_to_hosts(hosts, options, playing):
    """Return {host: a description of the monitoring services on its machine}.

    If several inventory hosts share a machine, only one of them configures the services, and has `is_owner` set to
    true. On a machine that runs Prometheus, a host of the monitoring group is chosen.
    """
    found = {}
    for members in group_hosts_by_machine(hosts).values():
        candidates = [host.name for host in members if host.watches] or [host.name for host in members]
        owner = next((name for name in candidates if name in playing), None)
        uris = [host.instance["uri"] for host in members if host.instance]
        uris += [host.sentinel for host in members if host.sentinel]
        for host in members:
            found[host.name] = {
                "is_owner": host.name == owner,
                "address": host.get_address(),
                "watches": any(each.watches for each in members),
                "redis": list(dict.fromkeys(uris)),
                "shown": next((each.shown for each in members if each.shown), ""),
                # Non-loopback addresses that the Redis exporter's unit must allow.
                "redis_hosts": sorted(
                    host for host in {urlsplit(uri).hostname for uri in uris} if host not in LOOPBACK
                ),
                "postgresql": next((each.node for each in members if each.node), None),
                "listen": {exporter: _format_endpoint(host, exporter, options) for exporter in EXPORTERS},
            }
    return found


def build_scrape_targets(hosts, options):
    """Return {job: [{targets, labels}]} in Prometheus's file_sd format."""
    found: dict = {"node": [], "redis": [], "sentinel": [], "postgresql": []}
    for members in group_hosts_by_machine(hosts).values():
        # A machine is labelled with the name of its first inventory host.
        found["node"].append(_build_scrape_target(members[0], "node", options))
        found["redis"] += [
            _build_scrape_target(host, "redis", options, host.instance["uri"], deployment=host.instance["deployment"])
            for host in members
            if host.instance
        ]
        found["sentinel"] += [
            _build_scrape_target(
                host, "redis", options, host.sentinel, deployment=(host.instance or {}).get("deployment", "")
            )
            for host in members
            if host.sentinel
        ]
        # The exporter scrapes only one server per machine.
        found["postgresql"] += [
            _build_scrape_target(host, "postgresql", options, deployment="citus", **_build_group_labels(host.node))
            for host in members
            if host.node
        ][:1]
    return {job: entries for job, entries in found.items() if entries}


def _build_group_labels(node):
    """Return the Prometheus labels for a Citus node's group and replication mode, or {} without high availability."""
    if node.get("group") is None:
        return {}
    return {"citus_group": str(node["group"]), "citus_replication": "sync" if node["is_synchronous"] else "async"}


def _build_scrape_target(host, exporter, options, uri=None, **labels):
    target = {"__param_target": uri} if uri else {}
    labels = {name: value for name, value in labels.items() if value}
    return {
        "targets": [_format_endpoint(host, exporter, options)],
        "labels": {"instance": host.name, **labels, **target},
    }


def _format_endpoint(host, exporter, options):
    return str(Endpoint(host.get_address(), host.get(f"monitoring_{exporter}_exporter_port", options)))
