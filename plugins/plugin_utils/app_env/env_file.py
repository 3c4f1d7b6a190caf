"""Build and validate the content of an application's .env file."""

import re
from pathlib import Path
from urllib.parse import quote

from ansible.module_utils.parsing.convert_bool import boolean

from ...module_utils.host.codes import add_context_to_message
from ...module_utils.host.endpoint import is_loopback
from ...module_utils.host.findings import Finding
from ...module_utils.host.formatting import format_spelling_hint
from ...module_utils.redis import modes
from ...module_utils.redis.topology import get_monitor_name
from ..common import role_files
from ..common.paths import normalize_path
from ..common.yaml_literals import find_unintended_yaml_conversions
from . import dotenv, transport
from . import policy as cache_policy
from .database import build_database_url
from .inputs import (
    InvalidVariables,
    find_unknown_variables,
    format_endpoint,
    format_variable_with_location,
    read_app_env_settings,
    read_host_variable,
    read_password,
    read_role_variables,
)
from .login import reject_admin_passwords, select_credentials

BASELINE = role_files.load_yaml_file(Path(__file__).with_name("data") / "baseline.yml")
DEFAULT_PATH = role_files.load_role_argument_spec("app_env")["app_env_path"]["default"]
# Keys that app_env must not set, each with the remedy for its error message.
_DEPLOYMENT_KEYS = ("URL", "REPLICAS", "SENTINELS", "SENTINEL_MASTER", "CLUSTER_NODES", "TLS_CA", "TLS_CERT", "TLS_KEY")
COMPUTED = {
    **dict.fromkeys([f"REDIS_{name}" for name in _DEPLOYMENT_KEYS], "set app_env_deployment"),
    "CACHE_POLICY": "set the deployment's cache_families",
    "DATABASE_URL": "set the cluster's citus_database, citus_user and citus_password",
    "REDIS_USERNAME": "set app_env_redis_user",
    "REDIS_PASSWORD": "set the deployment's redis_password",
    "REDIS_SENTINEL_PASSWORD": "set the deployment's redis_sentinel_password",
}
LOCATION = {
    "path": (r"(/[^/\0\n]+)+", f"the absolute path of a file, such as {DEFAULT_PATH}"),
    "owner": (r"[A-Za-z_][\w.-]*", "the name of a user on the host"),
    "group": (r"[A-Za-z_][\w.-]*", "the name of a group on the host"),
}


def find_env_variable_errors(hosts, inventory, deployments, baseline, cluster=None, policies=None):
    """Validate the .env variables of all application hosts, and return each error once, with the affected hosts."""
    hosts_by_error: dict = {}
    for host in hosts:
        try:
            build_env_file(host, inventory, deployments, baseline, cluster, policies)
        except InvalidVariables as error:
            for text in error.args:
                hosts_by_error.setdefault(text, []).append(host)
    for (address, path), names in _group_hosts_by_env_file(hosts, inventory).items():
        if len(names) > 1:
            text = (
                f"[APP_ENV_PATH_CONFLICT] app_env_path: several applications use {path} on {address[0]}; "
                "give each a different path"
            )
            hosts_by_error.setdefault(text, []).extend(names)
    return [f"{text} [{', '.join(names)}]" for text, names in hosts_by_error.items()]


def _group_hosts_by_env_file(hosts, inventory):
    """Return {(machine, .env file path): the application hosts that use that .env file}."""
    hosts_by_file: dict = {}
    for host in hosts:
        try:
            path = str(read_host_variable(inventory, host, "app_env_path", DEFAULT_PATH))
        except InvalidVariables:
            continue
        # Invalid paths are reported separately.
        if path.startswith("/"):
            hosts_by_file.setdefault((inventory.get_ssh_address_and_port(host), normalize_path(path)), []).append(host)
    return hosts_by_file


def build_env_file(host, inventory, deployments, baseline, cluster=None, policies=None):
    """Return the location and contents of an application host's .env file.

    `deployments` is {name: Redis deployment}, `cluster` describes the Citus cluster, and `policies` is
    {deployment name: cache policy}. They come from redis_check, citus_check and cache_check, and may be empty.
    `baseline` is the default .env settings, {key: value}.

    The result has these keys:

    * path, owner, group: the location and ownership of the .env file.
    * values: the file's settings, {key: value}.
    * notes: messages for the operator.
    * ca: the path for the Citus CA certificate, or "" if the application does not verify the database server.
    * policy: {path, content} of the cache policy file, or {} if there are no cache key families.

    Raises InvalidVariables with one message for each invalid variable.
    """
    variables = read_role_variables(inventory, host)
    messages, results = list(find_unknown_variables(inventory[host], "app_env")), []
    policy = cache_policy.select_cache_policy(variables, deployments, policies or {})
    for part in (
        lambda: _validate_env_file_location(variables),
        lambda: _build_redis_env_values(host, variables, inventory, deployments) if deployments else ({}, []),
        lambda: build_database_url(host, variables, inventory, cluster) if cluster else ({}, ""),
        lambda: _merge_env_settings(*read_app_env_settings(inventory, host), baseline, policy.get("ttls", {})),
    ):
        try:
            results.append(part())
        except InvalidVariables as error:
            messages += error.args
    if messages:
        raise InvalidVariables(*messages)
    location, (values, notes), (database_values, ca), settings = results
    cache_values, policy_file = cache_policy.build_cache_policy_file(variables, policy)
    values = {**values, **database_values, **settings, **cache_values}
    return {**location, "values": values, "notes": notes, "ca": ca, "policy": policy_file}


# Variables of the application host


def _validate_env_file_location(variables):
    messages = []
    for part, (pattern, rule) in LOCATION.items():
        value = variables[f"app_env_{part}"]
        if not isinstance(value, str) or not re.fullmatch(pattern, value):
            messages.append(
                f"[VAR_INVALID_FORMAT] {format_variable_with_location(f'app_env_{part}', value)}: must be {rule}"
            )
    if messages:
        raise InvalidVariables(*messages)
    return {part: variables[f"app_env_{part}"] for part in LOCATION}


def _merge_env_settings(declared, broken, baseline, ttls):
    """Return the .env settings: the defaults, overridden by app_env, plus the cache TTLs. null removes a key."""
    computed = {**COMPUTED, **dict.fromkeys(ttls, "set the deployment's cache_ttls")}
    if not isinstance(declared, dict):
        raise InvalidVariables(
            Finding(
                "VAR_WRONG_TYPE",
                "must be a mapping of keys and values",
                subject=format_variable_with_location("app_env", declared),
            )
        )
    merged, messages = {**baseline, **declared}, []
    for key, value in declared.items():
        problem = (
            f"[APP_ENV_KEY_COMPUTED] this key is generated by Cistern and cannot be set here; {computed[key]}"
            if key in computed
            else dotenv.validate_variable_name(key)
        )
        problem = broken.get(key) or problem
        if not problem and value is not None:
            problem = next(find_unintended_yaml_conversions(value), None) or dotenv.validate_value(value)
        if problem:
            messages.append(
                add_context_to_message(format_variable_with_location(f"{key} in app_env", value, key), problem)
            )
    if messages:
        raise InvalidVariables(*messages)
    return {**{key: value for key, value in merged.items() if value is not None}, **ttls}


# Values derived from the Redis deployment


def _build_redis_env_values(host, variables, inventory, deployments):
    name = _select_deployment(variables["app_env_deployment"], deployments)
    deployment, uses_tls = transport.select_plain_or_tls_ports(deployments[name])
    builders = {
        modes.SERVER: _build_standalone_env_values,
        modes.PRIMARY: _build_replication_env_values,
        modes.SENTINELS: _build_sentinel_env_values,
        modes.NODES: _build_cluster_env_values,
    }
    build = builders[modes.get_deployment_mode(deployment).client]
    values, notes = build(name, deployment, host, variables["app_env_primary"], inventory)
    values = transport.add_tls_env_values(values, deployment) if uses_tls else values
    values = {
        **values,
        **select_credentials(variables["app_env_redis_user"], deployment["nodes"][0], inventory, values),
    }
    if variables["app_env_redis_user"]:
        reject_admin_passwords(variables["app_env_redis_user"], values, inventory, deployments)
    if values["REDIS_PASSWORD"] is None:
        notes = [
            *notes,
            f"REDIS_TLS_CERT authenticates the application as the Redis user {variables['app_env_redis_user']}.",
        ]
    return {key: value for key, value in values.items() if value is not None}, notes


def _select_deployment(name, deployments):
    known = ", ".join(deployments)
    if name in deployments or (not name and len(deployments) == 1):
        return name or known
    if not name:
        raise InvalidVariables(
            Finding(
                "VAR_MISSING",
                f"is required with several deployments; set it to one of {known}",
                subject="app_env_deployment",
            )
        )
    label, hint = (
        format_variable_with_location("app_env_deployment", name),
        format_spelling_hint(name, deployments) or ".",
    )
    raise InvalidVariables(
        Finding(
            "APP_DEPLOYMENT_UNKNOWN",
            f"there is no deployment {name}{hint} The inventory has these deployments: {known}",
            subject=label,
        )
    )


def _build_standalone_env_values(name, deployment, host, chosen, inventory):
    nodes = deployment["nodes"]
    if not chosen and len(nodes) > 1:
        hosts = ", ".join(node["host"] for node in nodes)
        raise InvalidVariables(
            Finding(
                "VAR_MISSING",
                f"is required because {name} has several standalone servers; set it to one of {hosts}",
                subject="app_env_primary",
            )
        )
    node = _find_redis_node_by_host(name, nodes, chosen or nodes[0]["host"])
    return _build_redis_url_and_password(_resolve_reachable_address(host, node, inventory), inventory), []


def _build_replication_env_values(name, deployment, _host, chosen, inventory):
    nodes = deployment["nodes"]
    node = _find_redis_node_by_host(name, nodes, chosen or deployment["initial_primary"])
    others = [other for other in nodes if other != node]
    values = {
        **_build_redis_url_and_password(node, inventory),
        "REDIS_REPLICAS": ",".join(map(format_endpoint, others)),
    }
    notes = [
        f"REDIS_URL points to {node['host']}, the primary according to the inventory. After a switchover, regenerate",
        "this file with app_env_primary. With redis_mode: sentinel, the application finds the primary automatically.",
    ]
    return values, notes


def _build_sentinel_env_values(name, deployment, _host, chosen, inventory):
    if chosen:
        raise InvalidVariables(
            Finding(
                "APP_PRIMARY_NOT_APPLICABLE",
                f"the application finds the primary of {name} through Sentinel; remove this variable",
                subject=format_variable_with_location("app_env_primary", chosen),
            )
        )
    nodes, sentinels = deployment["nodes"], deployment["sentinels"]
    endpoints = ",".join(map(format_endpoint, sentinels))
    secret = read_password(inventory, nodes[0], "redis_password")
    values = {
        "REDIS_URL": f"redis+sentinel://{endpoints}/{quote(get_monitor_name(deployment), safe='')}/0",
        "REDIS_PASSWORD": secret,
        "REDIS_SENTINELS": endpoints,
        "REDIS_SENTINEL_MASTER": get_monitor_name(deployment),
        "REDIS_SENTINEL_PASSWORD": _read_discovery_password(inventory, sentinels[0], secret),
    }
    return values, []


def _read_discovery_password(inventory, sentinel, fallback):
    """Return the password of a Sentinel's clients, or "" for anonymous discovery."""
    if boolean(read_host_variable(inventory, sentinel["host"], "redis_sentinel_anonymous_discovery"), strict=False):
        return ""
    # The default of redis_sentinel_password cannot be evaluated on a host without redis_password.
    secret = read_password(inventory, sentinel, "redis_password", fallback)
    if inventory[sentinel["host"]].select_user_defined_variables("redis_sentinel_password"):
        return read_password(inventory, sentinel, "redis_sentinel_password", secret)
    return secret


def _build_cluster_env_values(name, deployment, _host, chosen, inventory):
    if chosen:
        raise InvalidVariables(
            Finding(
                "APP_PRIMARY_NOT_APPLICABLE",
                f"the application finds the primaries of {name} through the cluster nodes; remove this variable",
                subject=format_variable_with_location("app_env_primary", chosen),
            )
        )
    nodes = deployment["nodes"]
    values = {
        "REDIS_CLUSTER_NODES": ",".join(map(format_endpoint, nodes)),
        "REDIS_PASSWORD": read_password(inventory, nodes[0], "redis_password"),
    }
    notes = [
        "A Redis Cluster client connects to any of REDIS_CLUSTER_NODES and discovers the other nodes. All keys of a",
        "command or transaction must be in one slot, so give related keys a hash tag, as in cart:{7}:items.",
    ]
    return values, notes


def _build_redis_url_and_password(node, inventory):
    return {
        "REDIS_URL": f"redis://{format_endpoint(node)}/0",
        "REDIS_PASSWORD": read_password(inventory, node, "redis_password"),
    }


def _find_redis_node_by_host(name, nodes, host):
    hosts = [node["host"] for node in nodes]
    if host in hosts:
        return nodes[hosts.index(host)]
    label = format_variable_with_location("app_env_primary", host)
    raise InvalidVariables(
        Finding(
            "APP_PRIMARY_UNKNOWN",
            f"{host} is not in the deployment {name}; set it to one of {', '.join(hosts)}",
            subject=label,
        )
    )


def _resolve_reachable_address(host, node, inventory):
    """Return the Redis node with an address that the application `host` can reach.

    Raises InvalidVariables if the node is on another machine and listens only on loopback.
    """
    bind = read_host_variable(inventory, node["host"], "redis_bind", ["127.0.0.1"])
    local = [str(address).lstrip("-") for address in bind]
    if not all(is_loopback(address) for address in local):
        return node
    if inventory.get_ssh_address_and_port(host) == inventory.get_ssh_address_and_port(node["host"]):
        return {**node, "address": local[0]}
    label = f"{format_variable_with_location('redis_bind', bind)} of {node['host']}"
    raise InvalidVariables(
        Finding(
            "APP_REDIS_LOOPBACK_ONLY",
            f"has only loopback addresses, which {host} cannot reach; add {node['address']} to redis_bind",
            subject=label,
        )
    )
