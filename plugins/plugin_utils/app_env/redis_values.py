"""The .env values with which an application connects and logs in to its Redis deployment."""

from __future__ import annotations

import dataclasses
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from urllib.parse import quote, urlencode

from ...module_utils.app_env.spec import Login
from ...module_utils.host.endpoint import Endpoint, convert_to_connect_address, is_loopback
from ...module_utils.host.findings import Finding
from ...module_utils.host.formatting import format_spelling_hint
from ...module_utils.redis import acl, modes
from ...module_utils.redis.topology import Node
from ..common.hostvars import HostVariables, Inventory
from ..redis import certificates, proxies
from ..redis.deployments import Deployment, Deployments
from ..redis.spec import Instance, Sentinel
from .spec import InvalidVariables, Settings, locate, read_redis_database, require_writable

# Clients that connect to a fixed address. Sentinel and cluster clients are redirected to the plain-text port for as
# long as the servers have one.
DIRECT_CLIENTS = (modes.SERVER, modes.PRIMARY)
# The name of the application's client certificate.
APPLICATION = "application"
SENTINEL_PASSWORD = "REDIS_SENTINEL_PASSWORD"
# The TLS parameters of redis-py's URLs. Celery refuses a rediss:// URL without ssl_cert_reqs.
URL_TLS_VERIFICATION = {"ssl_cert_reqs": "required"}
URL_TLS_FILES = {"REDIS_TLS_CA": "ssl_ca_certs", "REDIS_TLS_CERT": "ssl_certfile", "REDIS_TLS_KEY": "ssl_keyfile"}


@dataclass(frozen=True)
class RedisValues:
    values: dict[str, str] = field(default_factory=dict, repr=False)
    notes: list[str] = field(default_factory=list)
    # The deployment, if the application connects to it with TLS.
    tls_deployment: Deployment | None = None
    # app_env_redis_database, or None if the inventory does not set it.
    database: int | None = None
    # The logins of the servers and of the Sentinels, without their CAs.
    logins: list[Login] = field(default_factory=list)


def build_redis_values(variables: HostVariables, settings: Settings, deployments: Deployments) -> RedisValues:
    """Raises InvalidVariables."""
    deployment, inventory = deployments[_select_deployment(settings.deployment, deployments)], variables.inventory
    if database := read_redis_database(variables):
        _require_database(database, deployment, inventory)
    proxy = proxies.read_proxy(variables)
    listener = proxy.find_listener(deployment.name)
    # TLS is preferred as soon as it is usable. A proxy makes the TLS connections for its clients.
    prefers_tls = deployment.has_tls and deployment.traits.client in DIRECT_CLIENTS and not deployment.is_disabling_tls
    uses_tls = not listener and (deployment.has_tls_between_servers or prefers_tls)
    if uses_tls and not deployment.has_tls_between_servers:
        deployment = dataclasses.replace(deployment, nodes=list(map(_use_tls_port, deployment.nodes)))
    build = {
        modes.SERVER: _build_standalone_values,
        modes.PRIMARY: _build_replication_values,
        modes.SENTINELS: _build_sentinel_values,
        modes.NODES: _build_cluster_values,
    }[deployment.traits.client]
    if listener:
        _reject_chosen_primary(settings.primary, f"the primary of {deployment.name} through the proxy")
        found = _build_proxy_values(proxy.bind, listener, _read_password(inventory, deployment.nodes[0]))
    else:
        found = build(deployment, variables, settings.primary)
    values, notes = _add_tls_values(found.values, deployment) if uses_tls else found.values, found.notes
    values = _add_credentials(values, settings.redis_user, Instance(inventory[deployment.nodes[0].host]))
    if settings.redis_user:
        _reject_admin_passwords(settings.redis_user, values, inventory, deployments)
    if "REDIS_PASSWORD" not in values:
        notes = [*notes, f"REDIS_TLS_CERT authenticates the application as the Redis user {settings.redis_user}."]
    logins = [*_list_logins(values, deployment)]
    if "REDIS_URL" in values:
        values["REDIS_URL"] = _complete_url(values, database or 0)
    return RedisValues(values, notes, deployment if uses_tls else None, database, logins)


def _list_logins(values: dict[str, str], deployment: Deployment) -> Iterator[Login]:
    """`values` has a REDIS_URL without a login and a database."""
    scheme, _separator, location = values.get("REDIS_URL", "").partition("://")
    shared = Login(
        service=deployment.name,
        playbooks="cistern.core.redis or cistern.core.redis_rotate",
        user=values.get("REDIS_USERNAME", acl.DEFAULT),
        keys=["REDIS_URL", "REDIS_USERNAME", "REDIS_PASSWORD"],
        endpoints=[location] if scheme in ("redis", "rediss") else _format_endpoints(deployment.nodes).split(","),
        certificate=[values[key] for key in ("REDIS_TLS_CERT", "REDIS_TLS_KEY") if key in values],
    )
    if password := values.get("REDIS_PASSWORD"):
        yield dataclasses.replace(shared, password=password)
    if password := values.get(SENTINEL_PASSWORD):
        yield dataclasses.replace(
            shared,
            service=f"the Sentinels of {deployment.name}",
            user=acl.DEFAULT,
            keys=[SENTINEL_PASSWORD],
            password=password,
            endpoints=values["REDIS_SENTINELS"].split(","),
        )


def _require_database(number: int, deployment: Deployment, inventory: Inventory) -> None:
    """Raise InvalidVariables unless every server of the deployment has this database, which is not 0."""
    subject = "app_env_redis_database"
    if deployment.traits.has_slots:
        problem = f"is {number}, but {deployment.name} is a Redis Cluster, which supports only database 0"
        remedy = "Remove this variable, and separate applications by key prefix or by deployment"
        raise InvalidVariables(Finding("CLUSTER_MULTIPLE_DATABASES", problem, remedy, subject))
    for host in deployment.instance_hosts:
        if number >= (count := Instance(inventory[host]).get_integer("databases")):
            problem = f"is {number}, but {host} has only the databases 0 to {count - 1}"
            remedy = "Choose one of these, or raise databases in redis_config and run cistern.core.redis"
            raise InvalidVariables(Finding("VAR_OUT_OF_RANGE", problem, remedy, subject))


def _complete_url(values: dict[str, str], database: int) -> str:
    """Return REDIS_URL with the database, the login and the TLS files, for software that reads only this key."""
    scheme, _separator, location = values["REDIS_URL"].partition("://")
    login = query = ""
    if "REDIS_PASSWORD" in values:
        user = values.get("REDIS_USERNAME", acl.DEFAULT)
        login = f"{quote(user, safe='')}:{quote(values['REDIS_PASSWORD'], safe='')}@"
    if files := {parameter: values[key] for key, parameter in URL_TLS_FILES.items() if key in values}:
        query = "?" + urlencode({**URL_TLS_VERIFICATION, **files}, safe="/", quote_via=quote)
    return f"{scheme}://{login}{location}/{database}{query}"


def _select_deployment(name: str, deployments: Deployments) -> str:
    known = ", ".join(deployments)
    if name in deployments or (not name and len(deployments) == 1):
        return name or known
    if not name:
        problem = f"is required with several deployments; set it to one of {known}"
        raise InvalidVariables(Finding("VAR_MISSING", problem, subject="app_env_deployment"))
    hint = format_spelling_hint(name, deployments) or "."
    problem = f"there is no deployment {name}{hint} The inventory has these deployments: {known}"
    raise InvalidVariables(Finding("APP_DEPLOYMENT_UNKNOWN", problem, subject=locate("app_env_deployment", name)))


# -- Addresses. `chosen` is app_env_primary.


def _build_standalone_values(deployment: Deployment, variables: HostVariables, chosen: str) -> RedisValues:
    hosts = deployment.instance_hosts
    if not chosen and len(hosts) > 1:
        problem = (
            f"is required because {deployment.name} has several standalone servers; set it to one of {', '.join(hosts)}"
        )
        raise InvalidVariables(Finding("VAR_MISSING", problem, subject="app_env_primary"))
    node = _resolve_reachable_address(variables, _find_node(deployment, chosen or hosts[0]))
    return RedisValues(_build_url_and_password(node, variables.inventory))


def _build_replication_values(deployment: Deployment, variables: HostVariables, chosen: str) -> RedisValues:
    node = _find_node(deployment, chosen or deployment.initial_primary)
    replicas = _format_endpoints(other for other in deployment.nodes if other != node)
    notes = [
        f"REDIS_URL points to {node.host}, the primary according to the inventory. After a switchover, regenerate",
        "this file with app_env_primary. With redis_mode: sentinel, the application finds the primary automatically.",
    ]
    return RedisValues({**_build_url_and_password(node, variables.inventory), "REDIS_REPLICAS": replicas}, notes)


def _build_sentinel_values(deployment: Deployment, variables: HostVariables, chosen: str) -> RedisValues:
    _reject_chosen_primary(chosen, f"the primary of {deployment.name} through Sentinel")
    endpoints, secret = (
        _format_endpoints(deployment.sentinels),
        _read_password(variables.inventory, deployment.nodes[0]),
    )
    sentinel = Sentinel(variables.inventory[deployment.sentinels[0].host])
    # A host without redis_password has no default for redis_sentinel_password.
    discovery = "" if sentinel.anonymous_discovery else sentinel.password or secret
    label = f"{locate('redis_sentinel_password', discovery)} of {sentinel.name}"
    return RedisValues(
        {
            "REDIS_URL": f"redis+sentinel://{endpoints}/{quote(deployment.monitor_name, safe='')}",
            "REDIS_PASSWORD": secret,
            "REDIS_SENTINELS": endpoints,
            "REDIS_SENTINEL_MASTER": deployment.monitor_name,
            "REDIS_SENTINEL_PASSWORD": require_writable(discovery, label),
        }
    )


def _build_proxy_values(bind: str, listener: proxies.Listener, password: str) -> RedisValues:
    address = convert_to_connect_address(bind)
    reads = {"REDIS_REPLICAS": str(Endpoint(address, listener.read_port))} if listener.read_port else {}
    url = f"redis://{Endpoint(address, listener.port)}"
    notes = ["REDIS_URL points to the local proxy, which follows the primary. Reconnect after a connection error."]
    return RedisValues({"REDIS_URL": url, "REDIS_PASSWORD": password, **reads}, notes)


def _build_cluster_values(deployment: Deployment, variables: HostVariables, chosen: str) -> RedisValues:
    _reject_chosen_primary(chosen, f"the primaries of {deployment.name} through the cluster nodes")
    values = {
        "REDIS_CLUSTER_NODES": _format_endpoints(deployment.nodes),
        "REDIS_PASSWORD": _read_password(variables.inventory, deployment.nodes[0]),
    }
    notes = [
        "A Redis Cluster client connects to any of REDIS_CLUSTER_NODES and discovers the other nodes. All keys of a",
        "command or transaction must be in one slot, so give related keys a hash tag, as in cart:{7}:items.",
    ]
    return RedisValues(values, notes)


def _reject_chosen_primary(chosen: str, discovered: str) -> None:
    if chosen:
        problem = f"the application finds {discovered}; remove this variable"
        raise InvalidVariables(
            Finding("APP_PRIMARY_NOT_APPLICABLE", problem, subject=locate("app_env_primary", chosen))
        )


def _format_endpoints(nodes: Iterable[Node]) -> str:
    return ",".join(str(Endpoint(node.address, node.port)) for node in nodes)


def _read_password(inventory: Inventory, node: Node) -> str:
    secret = Instance(inventory[node.host]).password
    return require_writable(secret, f"{locate('redis_password', secret)} of {node.host}")


def _build_url_and_password(node: Node, inventory: Inventory) -> dict[str, str]:
    return {"REDIS_URL": f"redis://{_format_endpoints([node])}", "REDIS_PASSWORD": _read_password(inventory, node)}


def _find_node(deployment: Deployment, host: str) -> Node:
    hosts = deployment.instance_hosts
    if host in hosts:
        return deployment.get_node(host)
    problem = f"{host} is not in the deployment {deployment.name}; set it to one of {', '.join(hosts)}"
    raise InvalidVariables(Finding("APP_PRIMARY_UNKNOWN", problem, subject=locate("app_env_primary", host)))


def _resolve_reachable_address(application: HostVariables, node: Node) -> Node:
    """Return the Redis node with an address that the application can reach.

    Raises InvalidVariables if the node is on another machine and listens only on loopback.
    """
    instance = Instance(application.inventory[node.host])
    local = [address.lstrip("-") for address in instance.bind]
    if not all(map(is_loopback, local)):
        return node
    if application.inventory.get_ssh_address_and_port(application.name) == instance.machine:
        return dataclasses.replace(node, address=local[0])
    problem = f"has only loopback addresses, which {application.name} cannot reach; add {node.address} to redis_bind"
    label = f"{instance.locate('redis_bind')} of {node.host}"
    raise InvalidVariables(Finding("APP_REDIS_LOOPBACK_ONLY", problem, subject=label))


# -- TLS


def _use_tls_port(node: Node) -> Node:
    return dataclasses.replace(node, port=int(node.other.rsplit(" ", 1)[1])) if node.other else node


def _add_tls_values(values: dict[str, str], deployment: Deployment) -> dict[str, str]:
    """Return the .env values with Redis TLS added: rediss:// URL, CA bundle and, for mTLS, a client certificate."""
    values = {**values, "REDIS_TLS_CA": certificates.get_ca_path(deployment.name)}
    if "REDIS_URL" in values:
        values["REDIS_URL"] = values["REDIS_URL"].replace("redis", "rediss", 1)
    if deployment.clients != "no":
        client = certificates.get_client_certificate_paths(deployment.name, APPLICATION)
        values |= {"REDIS_TLS_CERT": client.certificate, "REDIS_TLS_KEY": client.key}
    return values


# -- The application's ACL user


def _add_credentials(values: dict[str, str], name: str, instance: Instance) -> dict[str, str]:
    """Return the .env values with the credentials of the ACL user `name`, if there is one.

    A user who logs in with a client certificate has neither name nor password, so that the client sends no AUTH.
    Raises InvalidVariables if the application cannot log in as this user.
    """
    if not name and instance.default_user:
        return values
    if not name:
        problem = f"is required because redis_default_user of {instance.name} is false; set it to a user in redis_users"
        raise InvalidVariables(Finding("VAR_MISSING", problem, subject="app_env_redis_user"))
    users, label = {user.name: user for user in instance.present_users}, locate("app_env_redis_user", name)
    if name not in users:
        hint = format_spelling_hint(name, users) or "; add the user there, or choose an existing user"
        problem = f"{name} is not in redis_users of {instance.name}{hint}"
        raise InvalidVariables(Finding("APP_REDIS_USER_UNKNOWN", problem, subject=label))
    if users[name].password:
        secret = require_writable(users[name].password, f"{label}: the password of {name} in redis_users")
        return {**values, "REDIS_USERNAME": name, "REDIS_PASSWORD": secret}
    if "REDIS_TLS_CERT" not in values:
        problem = (
            f"{name} has no password, and cannot log in with a certificate: the application uses the proxy, or the "
            "deployment does not accept client certificates yet. Set a password for the user. Without the proxy, you "
            "can instead run cistern.core.redis again to finish enabling certificates"
        )
        raise InvalidVariables(Finding("APP_REDIS_USER_NO_CREDENTIALS", problem, subject=label))
    return {key: value for key, value in values.items() if key != "REDIS_PASSWORD"}


def _reject_admin_passwords(name: str, values: dict[str, str], inventory: Inventory, deployments: Deployments) -> None:
    """Raise InvalidVariables if the .env settings `values` of the ACL user `name` contain any redis_password."""
    label = locate("app_env_redis_user", name)
    for deployment, each in deployments.items():
        secret = Instance(inventory[each.nodes[0].host]).password
        if secret and secret == values.get("REDIS_SENTINEL_PASSWORD"):
            problem = (
                f"the Sentinels use the redis_password of {deployment}, so the .env file would reveal that "
                "administrator password to the application; set a separate redis_sentinel_password"
            )
            raise InvalidVariables(Finding("APP_SENTINEL_PASSWORD_SHARED", problem, subject=label))
        if secret and secret == values.get("REDIS_PASSWORD"):
            problem = (
                f"the password of {name} is the redis_password of {deployment}, which grants all permissions; use a "
                "separate password"
            )
            raise InvalidVariables(Finding("ACL_ADMIN_PASSWORD_REUSED", problem, subject=label))
