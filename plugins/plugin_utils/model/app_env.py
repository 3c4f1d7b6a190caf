"""The desired state of the app_env role on one application host."""

import functools
import os

from ..app_env import database, dotenv, env_file
from ..common.certificates import read_ca_settings, read_signing_ca, read_trusted_cas
from ..redis import certificates
from .base import Model, build_file_spec

CERTIFICATE_DAYS = 397
LONGEST_COMMON_NAME = 64


class Client(Model):
    """A host that uses the Redis deployments and the Citus cluster of the inventory without managing them."""

    def detect_redis_and_citus_in_inventory(self):
        """Return {redis: bool, citus: bool}: whether the inventory has Redis hosts and Citus hosts."""
        return {service: bool(self.groups[service]) for service in ("redis", "citus")}

    def get_validation_result(self, service, register):
        """Return the registered result of the Redis or Citus inventory validation, or {} if there are no such hosts."""
        return self.require_registered_result(register) if self.groups[service] else {}

    @property
    def deployments(self):
        return self.get_validation_result("redis", "__redis_check").get("deployments", {})

    @property
    def cluster(self):
        return self.get_validation_result("citus", "__citus_check")

    def list_coordinators_to_query(self):
        """Return the coordinator's primary and standbys. Hosts within --limit come first, as others may be down."""
        nodes = database.list_coordinators(self.cluster) if self.cluster else []
        return sorted(nodes, key=lambda node: node["host"] not in self["ansible_play_hosts_all"])

    @property
    def database_login(self):
        """The citus_password module's report of the PostgreSQL login role that the application uses.

        The report comes from the primary coordinator, or else from a standby. It is {} if no coordinator responded.
        """
        results = self.get_registered_result("__app_env_login").get("results", [])
        return max((each for each in results if each.get("role")), key=lambda each: each["is_primary"], default={})

    def find_primary_coordinator(self):
        """Return the node that responded as the primary coordinator, or else one of the coordinator's other nodes."""
        return self.database_login.get("__app_env_coordinator") or self.list_coordinators_to_query()[0]


class Application(Client):
    """The desired state of an application's .env file, and of the certificates and cache policy that it refers to."""

    @functools.cached_property
    def _env_file_args(self):
        """The arguments that env_file.build_env_file() and env_file.find_env_variable_errors() have in common."""
        cluster = self.cluster
        if cluster:
            # Password rotation alternates between two roles. If the server is down, keep the role of the current file.
            uses_second = self.get_registered_result("__app_env_present").get("rc") == 0
            cluster = {**cluster, "role": self.database_login.get("role") or cluster["roles"][uses_second]}
        policies = self.get_validation_result("redis", "__cache_check").get("policies", {})
        return self.inventory, self.deployments, env_file.BASELINE, cluster, policies

    @functools.cached_property
    def env(self):
        return env_file.build_env_file(self.host, *self._env_file_args)

    @property
    def coordinator(self):
        """The HostVariables of the Citus coordinator."""
        return self.inventory[self.cluster["coordinator"]["host"]]

    @functools.cached_property
    def tls_deployment(self):
        """The application's Redis deployment if it connects with TLS, or {}."""
        path = self.env["values"].get("REDIS_TLS_CA")
        return self.deployments[os.path.basename(os.path.dirname(path))] if path else {}

    @property
    def redis_authority(self):
        return read_ca_settings(self.inventory[self.tls_deployment["nodes"][0]["host"]], "redis")

    def find_errors(self):
        """Validate the .env variables of all application hosts, and return the errors."""
        if not any(self.detect_redis_and_citus_in_inventory().values()):
            return ["[APP_NO_DATA_SERVICES] The inventory has no Redis or Citus hosts for the .env file to refer to"]
        return env_file.find_env_variable_errors(self.groups["app"], *self._env_file_args)

    def find_missing_ca_certificates(self):
        """Return the paths of the CA certificates that the application needs and the controller lacks."""
        authorities = [self.redis_authority] if self.tls_deployment else []
        authorities += [read_ca_settings(self.coordinator, "citus")] if self.env["ca"] else []
        return [f"{ca['dir']}/ca.crt" for ca in authorities if not read_signing_ca(ca["dir"], ca["certificate"])]

    def build_file_specs(self):
        """Return the file specifications for the .env file (listed first), the CA certificates and the cache policy."""
        env = self.env
        describe = functools.partial(build_file_spec, owner=env["owner"], group=env["group"])
        text = {"notes": env["notes"], "lines": dotenv.format_lines(env["values"])}
        files = [describe(env["path"], "0600", template="app.env.j2", vars=text, secret=True)]
        if env["ca"]:
            directory = self.coordinator["citus_ca_dir"]
            certificate = read_signing_ca(directory, self.coordinator["citus_ca_certificate"])
            files.append(describe(env["ca"], content=certificate + read_trusted_cas(directory)))
        if env["policy"]:
            # Other users have no need to read the key names.
            files.append(describe(env["policy"]["path"], "0640", content=env["policy"]["content"]))
        if self.tls_deployment:
            files += certificates.list_ca_bundle_and_tls_endpoint_files(self.tls_deployment, self.redis_authority)
        return files

    def describe_client_certificate(self):
        """Return the options for issuing the application's Redis client certificate, or {} if Redis requires none.

        The result has these keys:

        * server: the certificate's paths, owner, common name and validity in days.
        * authority: the CA settings.
        * issuer: the PEM certificate of the signing CA.
        * rotate: whether the operator requested a new certificate with redis_rotate_certificates.
        """
        values = self.env["values"]
        if "REDIS_TLS_KEY" not in values:
            return {}
        server = {
            "key": values["REDIS_TLS_KEY"],
            "certificate": values["REDIS_TLS_CERT"],
            "owner": self.env["owner"],
            "names": [],
            # Redis can authenticate a user by the common name.
            "common_name": (self["app_env_redis_user"] or f"application of {self.host}")[:LONGEST_COMMON_NAME],
            "days": CERTIFICATE_DAYS,
        }
        return {
            "server": server,
            "authority": self.redis_authority,
            # Only the signing CA counts. Another trusted CA may be about to be removed.
            "issuer": read_signing_ca(self.redis_authority["dir"], self.redis_authority["certificate"]),
            "rotate": self.variables.get("redis_rotate_certificates") == self.tls_deployment["name"],
        }


SPECS = {
    "services": lambda variables: Client(variables).detect_redis_and_citus_in_inventory(),
    "errors": lambda variables: Application(variables).find_errors(),
    "missing_authorities": lambda variables: Application(variables).find_missing_ca_certificates(),
    "coordinators": lambda variables: Client(variables).list_coordinators_to_query(),
    "database_role": lambda variables: Client(variables).database_login.get("role", ""),
    "database_password": lambda variables: Application(variables).coordinator["citus_password"],
    "files": lambda variables: Application(variables).build_file_specs(),
    "certificate": lambda variables: Application(variables).describe_client_certificate(),
}
