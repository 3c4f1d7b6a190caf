"""The task arguments of the role proxy.

__proxy_service selects the Redis or the Citus proxy. __proxy_host names its host if the tasks are delegated.
"""

from __future__ import annotations

from collections.abc import Callable

from ..common.hostvars import HostVariables
from .citus_proxy import CitusProxy
from .haproxy import Proxy
from .redis_proxy import RedisProxy

MODELS: dict[str, type[Proxy]] = {"redis": RedisProxy, "citus": CitusProxy}


def _get_host_variables(variables: HostVariables) -> HostVariables:
    return variables.inventory[variables.get("__proxy_host") or variables.name]


def _build_model(variables: HostVariables) -> Proxy:
    return MODELS[variables["__proxy_service"]](_get_host_variables(variables))


def list_dependent_hosts(variables: HostVariables, is_within_limit: bool) -> list[str]:
    """Return the application hosts, within --limit or outside it, whose proxy connects to a host of this play."""
    inventory = variables.inventory
    model = MODELS[variables["__proxy_service"]]
    batch = {*variables["ansible_play_batch"]}
    excluded = inventory.source.list_hosts_outside_limit() if variables.get("ansible_limit") else set()
    hosts = [host for host in inventory.groups["app"] if (host not in excluded) == is_within_limit]
    return [host for host in hosts if batch.intersection(model(inventory[host]).list_server_hosts())]


def list_client_keys(variables: HostVariables, deployment: str) -> list[list[str]]:
    """Return [host, path] for the keys with which the Redis proxies within --limit connect to a deployment."""
    excluded = variables.inventory.source.list_hosts_outside_limit() if variables.get("ansible_limit") else set()
    proxies = (
        RedisProxy(variables.inventory[host]) for host in variables.inventory.groups["app"] if host not in excluded
    )
    with_key = (each for each in proxies if deployment in each.list_mtls_deployments())
    return [[each.host, each.describe_client_certificate(deployment).server.key] for each in with_key]


def list_undeclared_units(variables: HostVariables) -> dict[str, str]:
    """Return {service: unit file} for the proxies that the inventory does not ask for on this host's machine."""
    proxies = (model(variables) for model in MODELS.values() if variables.inventory.groups[model.SERVICE])
    return {each.SERVICE: each.unit_file for each in proxies if not (each.is_declared or each.is_declared_by_neighbor)}


def _describe_client_certificate(variables: HostVariables) -> object:
    return RedisProxy(_get_host_variables(variables)).describe_client_certificate(variables["__proxy_deployment"])


SPECS: dict[str, Callable[[HostVariables], object]] = {
    "is_declared": lambda variables: _build_model(variables).is_declared,
    "is_enabled": lambda variables: _build_model(variables).is_wanted,
    "prerequisites": lambda variables: _build_model(variables).describe_prerequisites(),
    "units": lambda variables: _build_model(variables).describe_units(),
    "installed_files": lambda variables: _build_model(variables).describe_installed_files(),
    "undeclared_units": list_undeclared_units,
    "certificates": lambda variables: _build_model(variables).list_mtls_deployments(),
    "certificate": _describe_client_certificate,
    "health": lambda variables: _build_model(variables).describe_health_check(),
    "included_hosts": lambda variables: list_dependent_hosts(variables, is_within_limit=True),
    "excluded_hosts": lambda variables: list_dependent_hosts(variables, is_within_limit=False),
}
