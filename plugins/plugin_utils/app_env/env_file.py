"""Build and validate the content of an application's .env file."""

from __future__ import annotations

import contextlib
import json
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path

from ...module_utils.cache.policy import Policy
from ...module_utils.host import records
from ...module_utils.host.findings import Finding
from ..common import role_files, validation
from ..common.hostvars import HostVariables, Inventory, Machine
from ..common.paths import normalize_path
from ..common.yaml_literals import find_unintended_yaml_conversions
from ..redis.deployments import Deployment
from . import database, dotenv, spec
from .redis_values import RedisValues, build_redis_values
from .spec import InvalidVariables, Services, Settings

BASELINE: Mapping[str, object] = role_files.load_yaml_file(Path(__file__).with_name("data") / "baseline.yml")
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
# The fields of a key family that the application needs. Cache warming settings are omitted.
_EXPORTED_FIELDS = ("description", "key", "type", "ttl", "jitter", "invalidated_by")
_POLICY_HEADER = "Written by Cistern. To change it, edit cache_families and run cistern.core.app_env."


@dataclass(frozen=True)
class PolicyFile:
    """Describes the cache key families to the application, as JSON."""

    path: str
    content: str


@dataclass(frozen=True)
class EnvFile:
    settings: Settings
    # {key: string, number or boolean}
    values: dict[str, object] = field(repr=False)
    # Comments for the operator.
    notes: list[str]
    # The path for the Citus CA certificate, or "" if the application does not verify the database server.
    ca: str
    policy: PolicyFile | None
    # The Redis deployment, if the application connects to it with TLS.
    tls_deployment: Deployment | None


def find_env_variable_errors(
    hosts: Sequence[str], inventory: Inventory, services: Services, baseline: Mapping[str, object] = BASELINE
) -> list[Finding]:
    """Validate the .env variables of all application hosts, and return each error once, with the affected hosts."""
    found = []
    for host in hosts:
        try:
            build_env_file(inventory[host], services, baseline)
        except InvalidVariables as error:
            found += [(each, host) for each in error.args]
    for (machine, path), names in _group_hosts_by_env_file(hosts, inventory).items():
        if len(names) > 1:
            problem = f"several applications use {path} on {machine[0]}; give each a different path"
            found += [(Finding("APP_ENV_PATH_CONFLICT", problem, subject="app_env_path"), name) for name in names]
    return validation.merge_by_host(found)


def _group_hosts_by_env_file(hosts: Sequence[str], inventory: Inventory) -> dict[tuple[Machine, str], list[str]]:
    """Return {(machine, .env file path): the application hosts that use that .env file}."""
    hosts_by_file: dict[tuple[Machine, str], list[str]] = {}
    for host in hosts:
        try:
            path = spec.read_settings(inventory[host]).path
        except InvalidVariables:
            continue
        # Invalid paths are reported separately.
        if path.startswith("/"):
            hosts_by_file.setdefault((inventory.get_ssh_address_and_port(host), normalize_path(path)), []).append(host)
    return hosts_by_file


def build_env_file(variables: HostVariables, services: Services, baseline: Mapping[str, object] = BASELINE) -> EnvFile:
    """Return an application host's .env file. Raises InvalidVariables with a Finding for each invalid variable.

    `baseline` has the default keys and values.
    """
    settings, errors = spec.read_settings(variables), list(spec.validate_settings(variables))
    deployments, cluster = services.deployments, services.citus
    policy = services.policies.get(settings.deployment or (next(iter(deployments)) if len(deployments) == 1 else ""))
    redis, values = RedisValues(), dict[str, object]()
    with _collect_errors(errors):
        redis = build_redis_values(variables, settings, deployments) if deployments else redis
        values |= redis.values
    with _collect_errors(errors):
        if cluster:
            role = services.database_role or cluster.role
            values["DATABASE_URL"] = database.build_database_url(variables, settings, cluster, role)
    with _collect_errors(errors):
        values |= _merge_entries(variables, baseline, policy.ttls if policy else {})
    if errors:
        raise InvalidVariables(*errors)
    policy_file = _export_policy(settings, policy) if policy and policy.families else None
    if policy_file:
        values["CACHE_POLICY"] = policy_file.path
    ca = database.get_ca_path(settings) if cluster else ""
    return EnvFile(settings, values, redis.notes, ca, policy_file, redis.tls_deployment)


@contextlib.contextmanager
def _collect_errors(errors: list[Finding]) -> Iterator[None]:
    try:
        yield
    except InvalidVariables as error:
        errors += error.args


def _merge_entries(variables: HostVariables, baseline: Mapping[str, object], ttls: dict[str, int]) -> dict[str, object]:
    """Return the defaults, overridden by app_env, plus the cache TTLs. null removes a key."""
    declared, broken = spec.read_entries(variables)
    computed, errors = {**COMPUTED, **dict.fromkeys(ttls, "set the deployment's cache_ttls")}, []
    for key, value in declared.items():
        if error := broken.get(key) or _validate_entry(key, value, computed):
            errors.append(error.about(spec.locate(f"{key} in app_env", value, key)))
    if errors:
        raise InvalidVariables(*errors)
    return {**{key: value for key, value in {**baseline, **declared}.items() if value is not None}, **ttls}


def _validate_entry(key: str, value: object, computed: Mapping[str, str]) -> Finding | None:
    if key in computed:
        return Finding(
            "APP_ENV_KEY_COMPUTED", f"this key is generated by Cistern and cannot be set here; {computed[key]}"
        )
    if (error := dotenv.validate_variable_name(key)) or value is None:
        return error
    return next(find_unintended_yaml_conversions(value), None) or dotenv.validate_value(value)


def _export_policy(settings: Settings, policy: Policy) -> PolicyFile:
    families = {
        name: {key: each[key] for key in _EXPORTED_FIELDS} for name, each in records.dump(policy.families).items()
    }
    content = {"_": _POLICY_HEADER, "deployment": policy.deployment, "events": policy.events, "families": families}
    # The name includes the deployment because applications with different caches may share a directory.
    path = f"{settings.directory}/{policy.deployment}-policy.json"
    return PolicyFile(path, json.dumps(content, indent=2, ensure_ascii=False) + "\n")
