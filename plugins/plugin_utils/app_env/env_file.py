"""What is in the .env of an application host, and what is wrong with what the inventory says of it."""

import re
from pathlib import Path
from urllib.parse import quote

from ansible_collections.cistern.core.plugins.module_utils.host.codes import with_context
from ansible_collections.cistern.core.plugins.module_utils.host.endpoint import is_loopback
from ansible_collections.cistern.core.plugins.module_utils.host.spelling import did_you_mean
from ansible_collections.cistern.core.plugins.module_utils.redis import modes
from ansible_collections.cistern.core.plugins.module_utils.redis.topology import monitor_name
from ansible_collections.cistern.core.plugins.plugin_utils.app_env import dotenv as env
from ansible_collections.cistern.core.plugins.plugin_utils.app_env import policy as cache_policy
from ansible_collections.cistern.core.plugins.plugin_utils.app_env import transport
from ansible_collections.cistern.core.plugins.plugin_utils.app_env.database import database
from ansible_collections.cistern.core.plugins.plugin_utils.app_env.inputs import (
    Wrong,
    endpoint,
    find_unknown,
    label_of,
    password,
    read,
    read_own,
    read_settings,
)
from ansible_collections.cistern.core.plugins.plugin_utils.app_env.login import login
from ansible_collections.cistern.core.plugins.plugin_utils.common import role_files
from ansible_collections.cistern.core.plugins.plugin_utils.common.paths import normal
from ansible_collections.cistern.core.plugins.plugin_utils.common.spelling import misread

BASELINE = role_files.load(Path(__file__).with_name("data") / "baseline.yml")
DEFAULT_PATH = role_files.options("app_env")["app_env_path"]["default"]
# Keys that are computed, with what to write instead.
_OF_DEPLOYMENT = ("URL", "REPLICAS", "SENTINELS", "SENTINEL_MASTER", "CLUSTER_NODES", "TLS_CA", "TLS_CERT", "TLS_KEY")
COMPUTED = {
    **dict.fromkeys([f"REDIS_{name}" for name in _OF_DEPLOYMENT], "write app_env_deployment"),
    "CACHE_POLICY": "write cache_families of the deployment",
    "DATABASE_URL": "write citus_database, citus_role and citus_password of the cluster",
    "REDIS_USERNAME": "write app_env_redis_user",
    "REDIS_PASSWORD": "write redis_password of the deployment",
    "REDIS_SENTINEL_PASSWORD": "write redis_sentinel_password of the deployment",
}
LOCATION = {
    "path": (r"(/[^/\0\n]+)+", f"the absolute path of a file, such as {DEFAULT_PATH}"),
    "owner": (r"[A-Za-z_][\w.-]*", "the name of a user of the host"),
    "group": (r"[A-Za-z_][\w.-]*", "the name of a group of the host"),
}


def errors(hosts, inventory, deployments, baseline, cluster=None, policies=None):
    """Return the errors of all application hosts; the same sentence of several hosts stands once."""
    found: dict = {}
    for host in hosts:
        try:
            file(host, inventory, deployments, baseline, cluster, policies)
        except Wrong as wrong:
            for text in wrong.args:
                found.setdefault(text, []).append(host)
    for (address, path), names in _files(hosts, inventory).items():
        if len(names) > 1:
            text = (
                f"[APP_ENV_PATH_CONFLICT] app_env_path: {path} of {address[0]} would be written for two applications; "
                "give each its own"
            )
            found.setdefault(text, []).extend(names)
    return [f"{text} [{', '.join(names)}]" for text, names in found.items()]


def _files(hosts, inventory):
    """Return {(machine, path): the application hosts that have their file there}."""
    found: dict = {}
    for host in hosts:
        try:
            path = str(read(inventory, host, "app_env_path", DEFAULT_PATH))
        except Wrong:
            continue
        # one that is no path is told as such
        if path.startswith("/"):
            found.setdefault((inventory.machine(host), normal(path)), []).append(host)
    return found


def file(host, inventory, deployments, baseline, cluster=None, policies=None):
    """Return {path, owner, group, values, notes, ca, policy} of the file of a host. Wrong has all its errors.

    `deployments` are those of Redis, none where there is no Redis; `cluster` is what citus_check tells, if there is a
    Citus; `policies` are those of cache_check. `ca` is where the CA of the database's nodes has to lie, empty where
    nobody looks for it; `policy` is {path, content} of the file with the key families, {} where there are none.
    """
    own = read_own(inventory, host)
    wrong, done = list(find_unknown(inventory[host], "app_env")), []
    policy = cache_policy.used(own, deployments, policies or {})
    for part in (
        lambda: _location(own),
        lambda: _computed(host, own, inventory, deployments) if deployments else ({}, []),
        lambda: database(host, own, inventory, cluster) if cluster else ({}, ""),
        lambda: _settings(*read_settings(inventory, host), baseline, policy.get("ttls", {})),
    ):
        try:
            done.append(part())
        except Wrong as error:
            wrong += error.args
    if wrong:
        raise Wrong(*wrong)
    location, (values, notes), (of_database, ca), settings = done
    of_cache, policy_file = cache_policy.file(own, policy)
    values = {**values, **of_database, **settings, **of_cache}
    return {**location, "values": values, "notes": notes, "ca": ca, "policy": policy_file}


# -- what the application's host says


def _location(own):
    wrong = []
    for part, (form, rule) in LOCATION.items():
        value = own[f"app_env_{part}"]
        if not isinstance(value, str) or not re.fullmatch(form, value):
            wrong.append(f"[VAR_INVALID_FORMAT] {label_of(f'app_env_{part}', value)}: must be {rule}")
    if wrong:
        raise Wrong(*wrong)
    return {part: own[f"app_env_{part}"] for part in LOCATION}


def _settings(declared, broken, baseline, ttls):
    """Return the application's own keys: what the inventory says, laid over the baseline; null takes one away."""
    computed = {**COMPUTED, **dict.fromkeys(ttls, "write cache_ttls of the deployment")}
    if not isinstance(declared, dict):
        raise Wrong(f"[VAR_WRONG_TYPE] {label_of('app_env', declared)}: must be a mapping of keys and values")
    merged, wrong = {**baseline, **declared}, []
    for key, value in declared.items():
        problem = f"[APP_ENV_KEY_COMPUTED] is computed; {computed[key]}" if key in computed else env.wrong_name(key)
        problem = broken.get(key) or problem
        if not problem and value is not None:
            problem = next(misread(value), None) or env.wrong_value(value)
        if problem:
            wrong.append(with_context(label_of(f"{key} in app_env", value, key), problem))
    if wrong:
        raise Wrong(*wrong)
    return {**{key: value for key, value in merged.items() if value is not None}, **ttls}


# -- what the inventory of Redis says


def _computed(host, own, inventory, deployments):
    name = _deployment(own["app_env_deployment"], deployments)
    deployment, by_tls = transport.reached(deployments[name])
    makers = {modes.SERVER: _standalone, modes.PRIMARY: _replication, modes.SENTINELS: _sentinel, modes.NODES: _nodes}
    maker = makers[modes.of_deployment(deployment).client]
    values, notes = maker(name, deployment, host, own["app_env_primary"], inventory)
    values = transport.encrypted(values, deployment) if by_tls else values
    values = {**values, **login(own["app_env_redis_user"], deployment["nodes"][0], inventory, values)}
    if values["REDIS_PASSWORD"] is None:
        notes = [*notes, f"REDIS_TLS_CERT is the login to Redis, as the user {own['app_env_redis_user']}."]
    return {key: value for key, value in values.items() if value is not None}, notes


def _deployment(name, deployments):
    known = ", ".join(deployments)
    if name in deployments or (not name and len(deployments) == 1):
        return name or known
    if not name:
        raise Wrong(f"[VAR_MISSING] app_env_deployment: is missing; write one of {known}")
    label, hint = label_of("app_env_deployment", name), did_you_mean(name, deployments) or "."
    raise Wrong(f"[APP_DEPLOYMENT_UNKNOWN] {label}: there is no deployment {name}{hint} The inventory has {known}")


def _standalone(name, deployment, host, chosen, inventory):
    nodes = deployment["nodes"]
    if not chosen and len(nodes) > 1:
        hosts = ", ".join(node["host"] for node in nodes)
        raise Wrong(
            f"[VAR_MISSING] app_env_primary: is missing, and each server of {name} stands alone; write one of {hosts}"
        )
    node = _chosen(name, nodes, chosen or nodes[0]["host"])
    return _of_one(_seen_from(host, node, inventory), inventory), []


def _replication(name, deployment, _host, chosen, inventory):
    nodes = deployment["nodes"]
    node = _chosen(name, nodes, chosen or deployment["initial_primary"])
    others = [other for other in nodes if other != node]
    values = {**_of_one(node, inventory), "REDIS_REPLICAS": ",".join(map(endpoint, others))}
    notes = [
        f"REDIS_URL names {node['host']}, the primary of the inventory. After a switchover, write this file again with",
        "app_env_primary. With redis_mode: sentinel the application finds the primary itself.",
    ]
    return values, notes


def _sentinel(name, deployment, _host, chosen, inventory):
    if chosen:
        raise Wrong(
            f"[APP_PRIMARY_NOT_APPLICABLE] {label_of('app_env_primary', chosen)}: "
            f"the Sentinels of {name} know the primary; leave it out"
        )
    nodes, sentinels = deployment["nodes"], deployment["sentinels"]
    endpoints = ",".join(map(endpoint, sentinels))
    secret = password(inventory, nodes[0], "redis_password")
    # The default of redis_sentinel_password cannot be evaluated on a host without redis_password.
    sentinel_secret = password(inventory, sentinels[0], "redis_password", secret)
    if inventory[sentinels[0]["host"]].select_defined("redis_sentinel_password"):
        sentinel_secret = password(inventory, sentinels[0], "redis_sentinel_password", sentinel_secret)
    values = {
        "REDIS_URL": f"redis+sentinel://{endpoints}/{quote(monitor_name(deployment), safe='')}/0",
        "REDIS_PASSWORD": secret,
        "REDIS_SENTINELS": endpoints,
        "REDIS_SENTINEL_MASTER": monitor_name(deployment),
        "REDIS_SENTINEL_PASSWORD": sentinel_secret,
    }
    return values, []


def _nodes(name, deployment, _host, chosen, inventory):
    if chosen:
        raise Wrong(
            f"[APP_PRIMARY_NOT_APPLICABLE] {label_of('app_env_primary', chosen)}: "
            f"the nodes of {name} know the primaries; leave it out"
        )
    nodes = deployment["nodes"]
    values = {
        "REDIS_CLUSTER_NODES": ",".join(map(endpoint, nodes)),
        "REDIS_PASSWORD": password(inventory, nodes[0], "redis_password"),
    }
    notes = [
        "A client of Redis Cluster begins at one of REDIS_CLUSTER_NODES and finds the others by itself. One command or",
        "transaction takes keys of one slot alone: those that belong together have a hash tag, as in cart:{7}:items.",
    ]
    return values, notes


def _of_one(node, inventory):
    return {"REDIS_URL": f"redis://{endpoint(node)}/0", "REDIS_PASSWORD": password(inventory, node, "redis_password")}


def _chosen(name, nodes, host):
    hosts = [node["host"] for node in nodes]
    if host in hosts:
        return nodes[hosts.index(host)]
    label = label_of("app_env_primary", host)
    raise Wrong(
        f"[APP_PRIMARY_UNKNOWN] {label}: {host} is not in the deployment {name}; write one of {', '.join(hosts)}"
    )


def _seen_from(host, node, inventory):
    """Return the server as the host reaches it: one that listens on its own machine alone serves only that."""
    bind = read(inventory, node["host"], "redis_bind", ["127.0.0.1"])
    local = [str(address).lstrip("-") for address in bind]
    if not all(is_loopback(address) for address in local):
        return node
    if inventory.machine(host) == inventory.machine(node["host"]):
        return {**node, "address": local[0]}
    label = f"{label_of('redis_bind', bind)} of {node['host']}"
    raise Wrong(
        f"[APP_REDIS_LOOPBACK_ONLY] {label}: it listens on its own machine alone, which {host} is not; "
        f"add {node['address']}"
    )
