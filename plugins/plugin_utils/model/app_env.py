"""The desired state of the app_env role on one application host."""

from __future__ import annotations

import functools
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field, replace

from ...module_utils.app_env.spec import MARKER, DatabaseLogin, EnvSpec, Login
from ...module_utils.app_env.urls import find_user
from ...module_utils.citus.access import DATA_ROLES
from ...module_utils.citus.password.spec import PasswordResult, UserPassword
from ...module_utils.host import records
from ...module_utils.host.files import File
from ...module_utils.host.findings import Finding, format_all
from ..app_env import database, dotenv, env_file
from ..app_env.delivery import CommandResult
from ..app_env.redis_values import SENTINEL_PASSWORD
from ..app_env.spec import Services
from ..cache.spec import CacheCheck
from ..citus.result import CitusCheck
from ..citus.spec import Member, Node, read_node
from ..common.certificates import Authority, read_signing_ca, read_trusted_cas
from ..common.hostvars import HostVariables
from ..common.results import Register
from ..redis import certificates
from ..redis.deployments import Deployment, Deployments
from ..redis.result import CheckResult
from ..redis.spec import Host, Instance
from .base import Model
from .signing import SigningRequest

LONGEST_COMMON_NAME = 64
# Readers of a PEM file skip the text before the first certificate (RFC 7468, section 2).
CA_HEADER = f"# {MARKER} from citus_ca_dir. To update it, run cistern.core.app_env.\n"
MIGRATION_HEADER = f"# {MARKER}: the login of the database's owner, for migrations. Keep it from the application."


@dataclass(frozen=True)
class Products:
    """Whether the inventory has Redis hosts and Citus hosts."""

    redis: bool
    citus: bool


@dataclass(frozen=True)
class LoopResult:
    results: list[object] = field(default_factory=list)


@dataclass(frozen=True)
class ClientCertificate:
    server: SigningRequest
    authority: Authority
    # The PEM certificate of the signing CA.
    issuer: str
    # Whether the operator requested a new certificate with redis_rotate_certificates.
    rotate: bool


class Client(Model):
    """A host that uses the Redis deployments and the Citus cluster of the inventory without managing them."""

    def detect_redis_and_citus_in_inventory(self) -> Products:
        return Products(redis=bool(self.groups["redis"]), citus=bool(self.groups["citus"]))

    @functools.cached_property
    def redis_check(self) -> CheckResult:
        return self.results.require(Register.REDIS_CHECK, CheckResult) if self.groups["redis"] else CheckResult()

    @property
    def deployments(self) -> Deployments:
        return self.redis_check.deployments

    @functools.cached_property
    def cluster(self) -> CitusCheck | None:
        return self.results.require(Register.CITUS_CHECK, CitusCheck) if self.groups["citus"] else None

    def list_coordinators_to_query(self) -> list[Member]:
        """Return the coordinator's primary and standbys. Hosts within --limit come first, as others may be down."""
        nodes = database.list_coordinators(self.cluster) if self.cluster else []
        return sorted(nodes, key=lambda node: node.host not in self["ansible_play_hosts_all"])

    @property
    def reported_login(self) -> PasswordResult:
        """The owner's role in use according to the primary coordinator, or else a standby. "" if none responded."""
        loop = self.results.get_even_if_failed(Register.APP_ENV_LOGIN, LoopResult) or LoopResult()
        logins = [records.load(PasswordResult, each, ignore_unknown=True) for each in loop.results]
        return max((each for each in logins if each.role), key=lambda each: each.is_primary, default=PasswordResult())


class Application(Client):
    """The desired state of an application's .env file, and of the certificates and cache policy that it refers to."""

    @functools.cached_property
    def services(self) -> Services:
        role = ""
        if self.cluster:
            # Password rotation alternates between two roles. If the server is down, keep the role of the current file.
            search = self.results.get(Register.APP_ENV_PRESENT, CommandResult)
            role = self.reported_login.role or self.cluster.roles[bool(search and search.rc == 0)]
        caches = self.results.require(Register.CACHE_CHECK, CacheCheck) if self.groups["redis"] else CacheCheck()
        return Services(self.deployments, self.cluster, caches.policies, role)

    @functools.cached_property
    def env(self) -> env_file.EnvFile:
        return env_file.build_env_file(self.variables, self.services)

    @functools.cached_property
    def coordinator(self) -> Node | None:
        return read_node(self.inventory[self.cluster.coordinator.host]) if self.cluster else None

    @property
    def database_password(self) -> str:
        return self.coordinator.password if self.coordinator else ""

    def get_redis_authority(self, deployment: Deployment) -> Authority:
        return Instance(self.inventory[deployment.nodes[0].host]).authority

    def find_errors(self) -> list[Finding]:
        """Validate the .env variables of all application hosts."""
        if not (self.groups["redis"] or self.groups["citus"]):
            problem = "The inventory has no Redis or Citus hosts for the .env file to refer to"
            return [Finding("APP_NO_DATA_SERVICES", problem)]
        return env_file.find_env_variable_errors(self.groups["app"], self.inventory, self.services)

    def find_missing_ca_certificates(self) -> list[str]:
        """Return the paths of the CA certificates that the application needs and the controller lacks."""
        authorities = [self.get_redis_authority(self.env.tls_deployment)] if self.env.tls_deployment else []
        authorities += [self.coordinator.authority] if self.env.ca and self.coordinator else []
        return [f"{ca.dir}/ca.crt" for ca in authorities if not read_signing_ca(ca.dir, ca.certificate)]

    def describe_env_file(self) -> EnvSpec:
        """Return the options of the module env_file."""
        env = self.env
        files = []
        if env.ca:
            files.append(File(env.ca, "", "", "0644", self._read_citus_cas()))
        if env.policy:
            # Other users have no need to read the key names.
            files.append(File(env.policy.path, "", "", "0640", env.policy.content))
        return EnvSpec(
            path=env.settings.path,
            assignments="\n".join(dotenv.format_lines(env.values)),
            files=files + self.list_redis_ca_files(),
            owner=env.settings.owner,
            group=env.settings.group,
            notes=env.notes,
            omitted=[key for key in env.omitted if key in env.logins],
            has_client_key="REDIS_TLS_KEY" in env.generated,
            frozen=self._list_frozen_keys(),
            protected_urls=env.protected_urls,
            database_login=self._describe_database_login(),
            logins=[] if self._precedes_servers() else [*self._list_redis_logins(), *self._list_database_logins()],
            host=self.host,
            confirm=self.confirmations,
        )

    def _precedes_servers(self) -> bool:
        """Whether check mode has skipped changes to the servers that precede the file in a real run."""
        plans = [(Register.REDIS_PLAN, "redis"), (Register.CITUS_VALIDATED, "citus")]
        return bool(self["ansible_check_mode"]) and any(
            self.results.get_status(register, host) for register, group in plans for host in self.groups[group]
        )

    def _list_redis_logins(self) -> list[Login]:
        """During a rotation, only one Sentinel of Redis 6.0 has the new password."""
        ca = next((file.text or "" for file in self.list_redis_ca_files()), "")
        is_rotation = self.variables.get("__cistern_operation") == "redis_rotate"
        logins = (each for each in self.env.redis_logins if not (is_rotation and SENTINEL_PASSWORD in each.keys))
        return [replace(each, ca=ca, keys=[key for key in each.keys if key in self.env.values]) for each in logins]

    def _list_database_logins(self) -> Iterator[Login]:
        env, reported = self.env, self.reported_login
        own = {key: str(env.values[key]) for key in env.database_keys if key in env.values}
        for path, urls in (("", own), (env.settings.migration_path, env.migration_urls)):
            if self.cluster and urls:
                user = find_user(next(iter(urls.values())))
                playbooks = "cistern.core.citus or cistern.core.citus_rotate"
                is_accepted = user in reported.accepted if reported.role else None
                yield Login(self.cluster.database, playbooks, user, [*urls], path, is_accepted)

    def list_database_users(self) -> list[UserPassword]:
        users = self.coordinator.present_users if self.coordinator else []
        return [UserPassword(user.name, user.password) for user in users]

    def _read_citus_cas(self) -> str:
        if not self.coordinator:
            raise AssertionError("Only an application of a Citus cluster has its CA certificates")
        ca = self.coordinator.authority
        return CA_HEADER + read_signing_ca(ca.dir, ca.certificate) + read_trusted_cas(ca.dir)

    def _describe_database_login(self) -> DatabaseLogin | None:
        env, settings, reported = self.env, self.env.settings, self.reported_login
        if not self.cluster:
            return None
        files = []
        if env.migration_urls and env.ca:
            files.append(
                File(f"{settings.migration_directory}/citus-ca.crt", "root", "root", "0644", self._read_citus_cas())
            )
        if env.migration_urls:
            text = "\n".join([MIGRATION_HEADER, *dotenv.format_lines(env.migration_urls), ""])
            files.append(File(settings.migration_path, settings.migration_owner, "root", "0400", secret_content=text))
        uses_data_login = settings.database_user in ("", DATA_ROLES[0])
        return DatabaseLogin(
            keys=[key for key in env.database_keys if key in env.values],
            owner_roles=self.cluster.roles,
            data_roles=list(DATA_ROLES),
            is_default=not settings.database_user,
            is_missing=uses_data_login and bool(reported.role) and not reported.has_data_login,
            migration_files=files,
            limits=reported.limits,
        )

    def _list_frozen_keys(self) -> list[str]:
        """Return the other product's keys during a password rotation. Its servers may lack the inventory's values."""
        env, operation = self.env, self.variables.get("__cistern_operation")
        if operation == "citus_rotate":
            return [key for key in env.generated if key not in env.database_keys]
        return env.database_keys if operation == "redis_rotate" else []

    def list_redis_ca_files(self) -> list[File]:
        if not (deployment := self.env.tls_deployment):
            return []
        return certificates.list_ca_bundle_and_tls_endpoint_files(deployment, self.get_redis_authority(deployment))

    def describe_client_certificate(self) -> ClientCertificate | None:
        """Return the application's Redis client certificate, or None if Redis requires none."""
        values, settings, deployment = self.env.generated, self.env.settings, self.env.tls_deployment
        if not deployment or "REDIS_TLS_KEY" not in values:
            return None
        authority = self.get_redis_authority(deployment)
        return ClientCertificate(
            server=SigningRequest(
                key=str(values["REDIS_TLS_KEY"]),
                certificate=str(values["REDIS_TLS_CERT"]),
                owner=settings.owner or "root",
                names=[],
                # Redis can authenticate a user by the common name.
                common_name=(settings.redis_user or f"application of {self.host}")[:LONGEST_COMMON_NAME],
                days=Instance(self.inventory[deployment.nodes[0].host]).certificate_days,
            ),
            authority=authority,
            # Only the signing CA counts. Another trusted CA may be about to be removed.
            issuer=read_signing_ca(authority.dir, authority.certificate),
            rotate=Host(self.variables).rotate_certificates == deployment.name,
        )


SPECS: dict[str, Callable[[HostVariables], object]] = {
    "services": lambda variables: Client(variables).detect_redis_and_citus_in_inventory(),
    "errors": lambda variables: format_all(Application(variables).find_errors()),
    "missing_authorities": lambda variables: Application(variables).find_missing_ca_certificates(),
    "coordinators": lambda variables: Client(variables).list_coordinators_to_query(),
    "database_role": lambda variables: Client(variables).reported_login.role,
    "database_password": lambda variables: Application(variables).database_password,
    "database_users": lambda variables: Application(variables).list_database_users(),
    "file": lambda variables: Application(variables).describe_env_file(),
    "database_keys": lambda variables: Application(variables).env.database_keys,
    "redis_ca_files": lambda variables: Application(variables).list_redis_ca_files(),
    "certificate": lambda variables: Application(variables).describe_client_certificate() or {},
}
