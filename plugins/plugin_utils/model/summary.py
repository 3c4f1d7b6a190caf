"""The summary at the end of a run: members, version, health and how to connect, for each deployment."""

import re

from ...module_utils.host.endpoint import convert_to_connect_address
from ...module_utils.redis import acl, flavors, modes
from ...module_utils.redis.tls import CA_FILE, DIRECTORY
from ..citus.groups import select_primaries
from ..redis import certificates, tls


def format_run_summary(inventory, problems):
    """Return the end-of-run summary lines for each inspected deployment. `problems` are the health messages."""
    current = inventory.source.current
    check = current.get("__redis_check", {})
    plan = current.get("__redis_plan", {})
    deployments = (plan if plan and plan.get("id") == check.get("id") else check).get("deployments", {})
    lines = [line for each in deployments.values() for line in _format_redis_summary(inventory, each, problems)]
    return lines + _format_citus_summary(inventory, current.get("__citus_check", {}), problems)


def _find_observed_host_state(inventory, host, register, part):
    results = (inventory.get_registered_result(host, name) for name in (register, "__observed"))
    return next((result for result in results if part in result), {})


def _format_health(inventory, problems, scopes, observations, failed_hosts=()):
    count = sum(any(f"] {scope}: " in text for scope in scopes) for text in problems)
    states = [f"{count} warning{'s' if count > 1 else ''}"] if count else []
    states += [f"change failed on {', '.join(failed_hosts)}"] if failed_hosts else []
    if inventory.source.current["ansible_check_mode"] and any(
        any(each.get("needs_changes", {}).values()) for each in observations
    ):
        states.append("changes pending")
    return ", ".join(states) or "healthy"


def _format_version(facts, package):
    match = re.match(r"(?:\d+:)?(\d[\d.]*\d)", facts.get("packages", {}).get(package, {}).get("version", ""))
    return match[1] if match else ""


def _get_flavor(inventory, host):
    return flavors.get_flavor_by_name(inventory[host]["redis_flavor"])


def _format_redis_summary(inventory, deployment, problems):
    mode, hosts = modes.get_deployment_mode(deployment), [node["host"] for node in deployment["nodes"]]
    members, results = (
        {},
        [_find_observed_host_state(inventory, host, "__redis_observed", "instance") for host in hosts],
    )
    for host, result in zip(hosts, results):
        if version := _format_version(result.get("facts", {}), _get_flavor(inventory, host).server):
            members[host] = {"role": result["instance"].get("role") if mode.linked else "primary", "version": version}
    # The final health check has seen the deployment after the changes.
    for host in hosts:
        if (configured := inventory.get_registered_result(host, "__redis_configured")).get("available"):
            members[host] = {"role": "primary", "version": configured["version"]}
        members |= inventory.get_registered_result(host, "__redis_verified").get("members", {})
    if not members:
        return []
    roles = {
        role: [host for host in hosts if members.get(host, {}).get("role") == role] for role in ("primary", "replica")
    }
    versions = {
        f"{_get_flavor(inventory, host).title} {each['version']}".removeprefix(f"{flavors.REDIS.title} ")
        for host, each in members.items()
        if each["version"]
    }
    unknown = [host for host in hosts if host not in {*roles["primary"], *roles["replica"]}]
    fields = {
        "Primary": ", ".join(roles["primary"]) or "unknown",
        "Replicas": ", ".join(roles["replica"]) or ("" if unknown else "none"),
        "Not inspected": ", ".join(unknown),
        "Sentinels": ", ".join(f"{each['address']}:{each['port']}" for each in deployment["sentinels"]),
        "Master name": deployment["monitor"] if mode.has_sentinels else "",
        "Version": ", ".join(sorted(versions)),
        "Connect": _format_redis_cli(inventory, deployment, [*roles["primary"], *hosts][0]),
    }
    changes = ("__redis_configured", "__redis_restarted")
    failed = [
        host for host in hosts if any(inventory.get_registered_result(host, name).get("failed") for name in changes)
    ]
    health = _format_health(inventory, problems, [f"deployment {deployment['name']}", *hosts], results, failed)
    return _format_section(f"Redis deployment {deployment['name']} ({mode.name}): {health}", fields)


def _format_redis_cli(inventory, deployment, host):
    variables, node = inventory[host], next(node for node in deployment["nodes"] if node["host"] == host)
    mode, bound = (
        modes.get_deployment_mode(deployment),
        [str(each).removeprefix("-") for each in variables["redis_bind"]],
    )
    is_reachable = mode.linked or {node["address"], "*", "0.0.0.0", "::", "::*"} & {*bound}
    words = [
        f"{_get_flavor(inventory, host).name}-cli",
        "-h",
        node["address"] if is_reachable else convert_to_connect_address(bound[-1]),
        "-p",
        str(node["port"]),
    ]
    if mode.has_slots:
        words += ["-c"]
    if tls.has_tls_between_servers(deployment["tls"]):
        words += ["--tls", "--cacert", f"{DIRECTORY}/{deployment['name']}/{CA_FILE}"]
        client = certificates.get_client_certificate_paths(deployment["name"])
        words += [] if deployment["clients"] == "no" else ["--cert", client["certificate"], "--key", client["key"]]
    if str(variables["redis_default_user"]).lower() in ("false", "no"):
        words += ["--user", acl.ADMIN]
    return f"{' '.join(words)} --askpass (on {host})"


def _format_citus_summary(inventory, cluster, problems):
    nodes = [node for node in cluster.get("nodes", []) if node["state"] == "present"]
    results = [_find_observed_host_state(inventory, node["host"], "__citus_observed", "node") for node in nodes]
    packages = [result["node"]["facts"] for result in results if result]
    versions = {_format_version(facts, name) for facts in packages for name in facts["packages"] if "citus" in name}
    if not any(versions):
        return []
    reports = {node["host"]: result.get("node", {}) for node, result in zip(nodes, results)}
    coordinator, *workers = primaries = select_primaries(nodes, reports)
    fields = {
        "Coordinator": coordinator["host"],
        "Workers": ", ".join(node["host"] for node in workers) or "none",
        "Standbys": ", ".join(host for host in reports if all(node["host"] != host for node in primaries)),
        "Version": ", ".join(sorted(filter(None, versions))),
        "Connect": "psql -h {address} -p {port} -U {role} {database}".format(**cluster, **coordinator),
    }
    health = _format_health(inventory, problems, ["Citus", *(node["host"] for node in nodes)], results)
    return _format_section(f"Citus database {cluster['database']}: {health}", fields)


def _format_section(heading, fields):
    return [heading, *(f"    {name:<14}{value}" for name, value in fields.items() if value)]
