"""Build and validate the content of an application's .env file."""

from __future__ import annotations

import contextlib
import json
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field

from ...module_utils.app_env.spec import MARKER, Login
from ...module_utils.cache.policy import Policy
from ...module_utils.host import records
from ...module_utils.host.findings import Finding
from ..common import validation
from ..common.hostvars import HostVariables, Inventory, Machine
from ..common.paths import normalize_path
from ..common.yaml_literals import find_unintended_yaml_conversions
from ..redis.deployments import Deployment
from . import database, dotenv, spec
from .redis_values import RedisValues, build_redis_values
from .spec import InvalidVariables, Services, Settings

# The keys that Cistern can generate, apart from TTLs and database URLs, each with the way to change its value.
_DEPLOYMENT_KEYS = ("REPLICAS", "SENTINELS", "SENTINEL_MASTER", "CLUSTER_NODES", "TLS_CA", "TLS_CERT", "TLS_KEY")
COMPUTED = {
    **dict.fromkeys([f"REDIS_{name}" for name in _DEPLOYMENT_KEYS], "set app_env_deployment"),
    "REDIS_URL": "set app_env_deployment and app_env_redis_database",
    "CACHE_POLICY": "set the deployment's cache_families",
    "REDIS_USERNAME": "set app_env_redis_user",
    "REDIS_PASSWORD": "set the deployment's redis_password",
    "REDIS_SENTINEL_PASSWORD": "set the deployment's redis_sentinel_password",
}
_REDIS_LOGINS = ("REDIS_URL", "REDIS_PASSWORD", "REDIS_SENTINEL_PASSWORD")
# The fields of a key family that the application needs. Cache warming settings are omitted.
_EXPORTED_FIELDS = ("description", "key", "type", "ttl", "jitter", "invalidated_by")
_POLICY_HEADER = f"{MARKER}. To change it, edit cache_families and run cistern.core.app_env."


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
    # The generated values, including those that app_env omits.
    generated: dict[str, object] = field(repr=False)
    # The generated keys with a database URL.
    database_keys: list[str]
    # {key: the owner's URL} for migrations. Empty if the host gets no such file.
    migration_urls: dict[str, str] = field(repr=False)
    # The generated keys with a URL whose database the application's variables do not name.
    protected_urls: list[str]
    # Comments for the operator.
    notes: list[str]
    # The path for the Citus CA certificate, or "" if the application does not verify the database server.
    ca: str
    policy: PolicyFile | None
    # The Redis deployment, if the application connects to it with TLS.
    tls_deployment: Deployment | None
    redis_logins: list[Login]

    @property
    def logins(self) -> list[str]:
        """The keys that contain a password if Cistern generates them."""
        return [*_REDIS_LOGINS, *self.database_keys]

    @property
    def omitted(self) -> list[str]:
        return [key for key in self.generated if key not in self.values]


def find_env_variable_errors(hosts: Sequence[str], inventory: Inventory, services: Services) -> list[Finding]:
    """Validate the .env variables of all application hosts, and return each error once, with the affected hosts."""
    found = []
    for host in hosts:
        try:
            build_env_file(inventory[host], services)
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


def build_env_file(variables: HostVariables, services: Services) -> EnvFile:
    """Return Cistern's part of a host's .env file. Raises InvalidVariables with a Finding for each invalid variable."""
    settings, errors = spec.read_settings(variables), list(spec.validate_settings(variables))
    deployments, cluster = services.deployments, services.citus
    policy = services.policies.get(settings.deployment or (next(iter(deployments)) if len(deployments) == 1 else ""))
    redis, generated = RedisValues(), dict[str, object]()
    declared: Mapping[str, object] = {}
    broken: dict[str, Finding] = {}
    with _collect_errors(errors):
        declared, broken = spec.read_entries(variables)
    omitted = {key for key, value in declared.items() if value is None}
    with _collect_errors(errors):
        redis = build_redis_values(variables, settings, deployments) if deployments else redis
        generated |= redis.values
    formats: dict[str, str] = {}
    with _collect_errors(errors):
        formats = spec.read_database_urls(variables, database.URL_FORMATS)
    urls = dict.fromkeys(formats if cluster else (), "")
    # An application that omits the URLs need not be able to connect.
    uses_database = bool(urls.keys() - omitted)
    migration_urls, ca = {}, ""
    if cluster and uses_database:
        with _collect_errors(errors):
            role = services.database_role or cluster.role
            found = database.describe_connections(variables, settings, cluster, role)
            urls = {key: database.URL_FORMATS[name](found.application) for key, name in formats.items()}
            if settings.migration_owner:
                migration_urls = {key: database.URL_FORMATS[name](found.migration) for key, name in formats.items()}
            ca = "" if found.application.is_local else found.application.ca
    generated |= urls
    generated |= policy.ttls if policy else {}
    policy_file = _export_policy(settings, policy) if policy and policy.families else None
    if policy_file:
        generated["CACHE_POLICY"] = policy_file.path
    remedies = {key: COMPUTED.get(key, "set the deployment's cache_ttls") for key in generated}
    remedies |= dict.fromkeys(urls, "set app_env_database_urls and app_env_database_user")
    for key, value in declared.items():
        if error := broken.get(key) or _validate_entry(key, value, remedies):
            errors.append(error.about(spec.locate(f"{key} in app_env", value, key)))
    if errors:
        raise InvalidVariables(*errors)
    return EnvFile(
        settings=settings,
        values={key: value for key, value in {**generated, **declared}.items() if key not in omitted},
        generated=generated,
        database_keys=list(urls),
        migration_urls={key: url for key, url in migration_urls.items() if key not in omitted},
        protected_urls=[*(["REDIS_URL"] if "REDIS_URL" in generated and redis.database is None else []), *urls],
        notes=redis.notes,
        ca=ca,
        policy=None if "CACHE_POLICY" in omitted else policy_file,
        tls_deployment=redis.tls_deployment,
        redis_logins=redis.logins,
    )


@contextlib.contextmanager
def _collect_errors(errors: list[Finding]) -> Iterator[None]:
    try:
        yield
    except InvalidVariables as error:
        errors += error.args


def _validate_entry(key: str, value: object, remedies: Mapping[str, str]) -> Finding | None:
    """`remedies` has the way to change the value of each generated key."""
    if (error := dotenv.validate_variable_name(key)) or value is None:
        return error
    if key in remedies:
        problem = f"Cistern generates this key; {remedies[key]}. To keep your own line in the file, set the key to null"
        return Finding("APP_ENV_KEY_COMPUTED", problem)
    return next(find_unintended_yaml_conversions(value), None) or dotenv.validate_value(value)


def _export_policy(settings: Settings, policy: Policy) -> PolicyFile:
    families = {
        name: {key: each[key] for key in _EXPORTED_FIELDS} for name, each in records.dump(policy.families).items()
    }
    content = {"_": _POLICY_HEADER, "deployment": policy.deployment, "events": policy.events, "families": families}
    # The name includes the deployment because applications with different caches may share a directory.
    path = f"{settings.directory}/{policy.deployment}-policy.json"
    return PolicyFile(path, json.dumps(content, indent=2, ensure_ascii=False) + "\n")
