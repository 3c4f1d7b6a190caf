"""Derive the resources that a run requires on each machine: ports, directories, units, addresses and DNS names.

These are the claims that module_utils/host/claims checks on the host.
"""

from ...module_utils.host.claims.conflicts import normalize_ip
from ...module_utils.host.endpoint import normalize_host_name
from ..common.validation import format_variable_with_location, parse_integer_or_default

EMPTY: dict = {"ports": [], "directories": [], "units": [], "binds": [], "clusters": None, "names": [], "needs": []}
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


def is_host_name(address):
    """Whether an address is a host name that needs a DNS lookup. Returns False for localhost."""
    text = str(address).lstrip("-")
    return normalize_ip(text) is None and text not in ("*", "::*") and normalize_host_name(text) != "localhost"


def list_required_redis_resources(instances, sentinel_hosts, deployments, options):
    """Return {host: the ports, directories, systemd units and addresses that its Redis and Sentinel need}."""
    hosts = {each.name: each for each in [*sentinel_hosts, *instances]}
    sentinels = {each["host"] for deployment in deployments.values() for each in deployment["sentinels"]}
    managed_units: dict = {}
    for each in instances:
        managed_units.setdefault(each.machine, []).append(format_redis_unit_name(each, options))
    for name in sentinels:
        managed_units.setdefault(hosts[name].machine, []).append(hosts[name].flavor.sentinel_unit)
    # A Sentinel uses TLS if its deployments do, regardless of its own host's variables.
    with_tls = {
        each["host"]
        for deployment in deployments.values()
        for each in deployment["sentinels"]
        if any(hosts[node["host"]].get_tls_setting() == "required" for node in deployment["nodes"])
    }
    instance_hosts = {each.name for each in instances}
    names = _list_dns_names_by_machine(hosts, deployments)
    found = {}
    for name, each in hosts.items():
        claims = {**{what: list(empty or []) for what, empty in EMPTY.items()}, "host": name, "clusters": None}
        claims["ours"] = sorted(set(managed_units.get(each.machine, [])))
        if name in instance_hosts:
            _add_required_instance_resources(claims, each, options)
        if name in sentinels:
            _add_required_sentinel_resources(claims, each, options, name in with_tls)
        claims["names"] = sorted({*names.get(each.machine, ()), *_list_host_names_in_bind_addresses(claims)})
        if name in instance_hosts | sentinels:
            found[name] = claims
    return found


def format_redis_unit_name(instance, options):
    return instance.flavor.format_unit_name(instance.get("redis_instance", options))


def _add_required_instance_resources(claims, each, options):
    claims["ports"].append(
        _describe_required_port(each, "redis_port", each.get("redis_port", options), each.list_bind_addresses())
    )
    if each.get_tls_setting() != "off":
        claims["ports"].append(
            _describe_required_port(each, "redis_tls_port", each.get_tls_port(options), each.list_bind_addresses())
        )
    for layer, values in each.get_directives_by_config_variable().items():
        if each.get_tls_setting() == "off" and parse_integer_or_default(values.get("tls-port"), 0):
            where = format_variable_with_location(each, (layer, "tls-port"), f"tls-port in {layer}")
            claims["ports"].append(
                {
                    "label": where,
                    "variable": "tls-port",
                    "port": parse_integer_or_default(values["tls-port"], 0),
                    "addresses": each.list_bind_addresses(),
                }
            )
        if values.get("bind-source-addr"):
            where = format_variable_with_location(each, (layer, "bind-source-addr"), f"bind-source-addr in {layer}")
            claims["binds"].append(
                _describe_required_bind_addresses(
                    where, "bind-source-addr", [values["bind-source-addr"]], is_list=False
                )
            )
    if each.get_cluster_bus_port(options):
        claims["ports"].append(
            _describe_required_port(
                each, "cluster-port", each.get_cluster_bus_port(options), each.list_bind_addresses()
            )
        )
    claims["directories"].append(
        {
            "label": format_variable_with_location(each, "redis_data_dir"),
            "variable": "redis_data_dir",
            "path": str(each.get_data_dir()),
        }
    )
    claims["units"].append(
        {
            "label": format_variable_with_location(each, "redis_instance"),
            "unit": format_redis_unit_name(each, options),
            "program": each.flavor.format_program_path("server"),
            "conf": each.flavor.format_conf_path(each.get("redis_instance", options)),
            "user": each.flavor.name,
            "variables": OPTIONS,
        }
    )
    claims["binds"].append(
        _describe_required_bind_addresses(
            format_variable_with_location(each, "redis_bind"), "redis_bind", each.list_bind_addresses()
        )
    )


def _add_required_sentinel_resources(claims, each, options, uses_tls):
    bind = each.list_sentinel_bind_addresses()
    claims["ports"].append(
        _describe_required_port(each, "redis_sentinel_port", each.get("redis_sentinel_port", options), bind)
    )
    if uses_tls:
        claims["ports"].append(
            _describe_required_port(each, "redis_sentinel_tls_port", each.get_sentinel_tls_port(options), bind)
        )
    claims["units"].append(
        {
            "label": "redis_sentinel",
            "unit": each.flavor.sentinel_unit,
            "program": each.flavor.format_program_path("sentinel"),
            "conf": each.flavor.sentinel_conf,
            "user": each.flavor.name,
            "variables": SENTINEL_OPTIONS,
        }
    )
    claims["binds"].append(
        _describe_required_bind_addresses(
            format_variable_with_location(each, "redis_sentinel_bind"), "redis_sentinel_bind", bind
        )
    )


def _describe_required_port(host, variable, port, addresses):
    return {
        "label": format_variable_with_location(host, variable),
        "variable": variable,
        "port": parse_integer_or_default(port, 0),
        "addresses": list(addresses),
    }


def _describe_required_bind_addresses(label, variable, addresses, is_list=True):
    # The prefix "-" marks an address as optional.
    needed = [str(each) for each in addresses if not str(each).startswith("-") and str(each) not in ("*", "::*")]
    return {"label": label, "variable": variable, "addresses": needed, "is_list": is_list}


def _list_dns_names_by_machine(everyone, deployments):
    """Return {machine: DNS names}: the server names that each machine must resolve to reach its Redis peers."""
    found: dict = {}
    for deployment in deployments.values():
        members = [*deployment["nodes"], *deployment["sentinels"]]
        names = {member["address"] for member in members if is_host_name(member["address"])}
        for member in members:
            found.setdefault(everyone[member["host"]].machine, set()).update(names)
    return found


def _list_host_names_in_bind_addresses(claims):
    addresses = [each for bind in claims["binds"] for each in bind["addresses"]]
    return [each for each in addresses if is_host_name(each)]


def list_required_citus_resources(nodes, options):
    """Return {host: required ports, directories, units and addresses} for the Citus nodes not marked for removal."""
    present = [node for node in nodes if node.get("citus_node_state", options) != "absent"]
    names = sorted({node.get_address() for node in present if is_host_name(node.get_address())})
    found = {}
    for node in present:
        here = [each for each in nodes if each.machine == node.machine]
        bind = list_citus_bind_addresses(node)
        bound = _describe_required_bind_addresses(format_variable_with_location(node, "citus_bind"), "citus_bind", bind)
        found[node.name] = {
            **EMPTY,
            "host": node.name,
            "ours": [
                f"{service}@{_format_postgresql_cluster_name(each, options).replace('/', '-')}.service"
                for each in here
                for service in ("postgresql", "patroni")
            ],
            "clusters": [_format_postgresql_cluster_name(each, options) for each in here],
            "ports": [_describe_required_port(node, "citus_port", node.get("citus_port", options), bind)],
            "directories": [
                {
                    "label": format_variable_with_location(node, "citus_data_dir"),
                    "variable": "citus_data_dir",
                    "path": node.values.get("citus_data_dir")
                    or f"/var/lib/postgresql/{_format_postgresql_cluster_name(node, options)}",
                }
            ],
            "units": [
                {
                    "label": format_variable_with_location(node, "citus_cluster"),
                    "unit": f"postgresql@{_format_postgresql_cluster_name(node, options).replace('/', '-')}.service",
                    "program": "/usr/bin/pg_ctlcluster",
                }
            ],
            "binds": [bound],
            "names": sorted(
                {*(names if len(present) > 1 else []), *_list_host_names_in_bind_addresses({"binds": [bound]})}
            ),
        }
        if port := node.get_pgbouncer_port(options):
            found[node.name]["ports"].append(_describe_required_port(node, "citus_pgbouncer_port", port, bind))
            found[node.name]["ours"].append(f"cistern-pgbouncer-{node.get('citus_cluster', options)}.service")
        if node.has_ha():
            port = node.get("citus_patroni_port", options)
            found[node.name]["ports"].append(_describe_required_port(node, "citus_patroni_port", port, bind[:1]))
            found[node.name]["units"] = []  # postgresql@ is masked.
    return found


def list_citus_bind_addresses(node):
    bind = node.values.get("citus_bind")
    default = [node.get_address()] if node.has_ha() else ["127.0.0.1", node.get_address()]
    return [str(each) for each in bind] if isinstance(bind, list) else default


def _format_postgresql_cluster_name(node, options):
    return f"{node.get('postgresql_version', options)}/{node.get('citus_cluster', options)}"


# {exporter: (program and unit name, port variable)}
EXPORTERS = {
    "node": ("prometheus-node-exporter", "monitoring_node_exporter_port"),
    "redis": ("prometheus-redis-exporter", "monitoring_redis_exporter_port"),
    "postgresql": ("prometheus-postgres-exporter", "monitoring_postgresql_exporter_port"),
}
PROMETHEUS = (("prometheus", "monitoring_prometheus_port"), ("prometheus-alertmanager", "monitoring_alertmanager_port"))


EXPORTERS_PASSWORD = {
    "path": "/etc/cistern/cistern-exporter.password",
    "made_by": "playbooks/redis.yml with this machine in the group monitoring",
}


def list_required_monitoring_resources(hosts, options):
    """Return {host: required ports, units and addresses} for the monitoring services on each host's machine."""
    return {
        host.name: _list_required_monitoring_resources_of_machine(
            host, [each for each in hosts if each.machine == host.machine], options
        )
        for host in hosts
    }


def _list_required_monitoring_resources_of_machine(host, members, options):
    has = {"node": True, "redis": any(each.instance or each.sentinel for each in members)}
    has["postgresql"] = any(each.node for each in members)
    bind = str(host.get("monitoring_bind", options))
    has_prometheus = any(each.watches for each in members)
    services = [(*EXPORTERS[name], [host.get_address()]) for name in EXPORTERS if has[name]]
    services += [(*each, [bind]) for each in PROMETHEUS] if has_prometheus else []
    binds = [
        _describe_required_bind_addresses(
            format_variable_with_location(host, "monitoring_address"),
            "monitoring_address",
            [host.get_address()],
            is_list=False,
        )
    ]
    binds += (
        [
            _describe_required_bind_addresses(
                format_variable_with_location(host, "monitoring_bind"), "monitoring_bind", [bind], is_list=False
            )
        ]
        if has_prometheus
        else []
    )
    return {
        **EMPTY,
        "host": host.name,
        "ours": [f"{program}.service" for program, _variable, _addresses in services],
        "ports": [
            _describe_required_port(host, variable, host.get(variable, options), where)
            for _program, variable, where in services
        ],
        "units": [
            {"label": variable, "unit": f"{program}.service", "program": f"/usr/bin/{program}"}
            for program, variable, _addresses in services
        ],
        "binds": binds,
        "needs": [EXPORTERS_PASSWORD] if has["redis"] else [],
    }
