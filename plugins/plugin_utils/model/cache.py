"""The desired state of the cache role on one Redis instance, and the arguments of the role's operations."""

import functools
import os
import re

from ansible.errors import AnsibleError

from ...module_utils.redis import flavors
from ...module_utils.redis.cluster import slots as redis_slots
from ..cache import deployments, shards
from ..cache.policy import select_key_families_with_warming
from ..common.certificates import read_trusted_cas
from ..common.locking import list_hosts_that_can_store_lock
from ..common.validation import parse_integer_or_default
from ..redis import certificates
from ..redis.instance import format_service_name
from .base import (
    Model,
    build_file_spec,
    build_python_package_file_specs,
    get_python_package_install_directory,
    list_installed_python_module_globs,
)

PROGRAM_DIRECTORY = get_python_package_install_directory("cache")
UNIT_DIRECTORY = "/etc/systemd/system"
# The textfile directory of the packaged node exporter.
METRICS_DIRECTORY = "/var/lib/prometheus/node-exporter"
USER_FILES = {
    "cistern-warm": "etc/sysusers.d/cistern-warm.conf",
    "cistern-report": "etc/sysusers.d/cistern-report.conf",
}
PEM_CERTIFICATE = re.compile(r"-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----")


class Cache(Model):
    """The cache configuration of one Redis instance, from the result of the cache_check action."""

    @functools.cached_property
    def check(self):
        return self.require_registered_result("__cache_check")

    @functools.cached_property
    def instance(self):
        """This host's Redis instance as {deployment, name, addresses, port, at}, or {} if the host has none.

        Local clients connect to `addresses` and `port`. Other hosts connect to `at`, which is {address, port}.
        """
        return self.check["instances"].get(self.host, {})

    @property
    def deployment(self):
        return self.instance.get("deployment", "")

    @property
    def name(self):
        return format_service_name(self.instance.get("name"))

    @functools.cached_property
    def families(self):
        return self.check["policies"].get(self.deployment, {}).get("families", {})

    @property
    def data_directory(self):
        return f"/var/lib/cistern/cache-warm-data/{self.name}"

    @functools.cached_property
    def database(self):
        """The database connection options for cache warming, without password and CA, or {} if no SQL query is used."""
        if not any("sql" in family["warm"] for family in select_key_families_with_warming(self.families).values()):
            return {}
        options = {key: value for key, value in self.check["databases"][self.host].items() if key != "sslrootcert"}
        return {**options, "seconds": parse_integer_or_default(self["cache_warm_query_timeout"], 0)}

    @property
    def ca_path(self):
        """The controller path of the CA certificate of the cache warming database, or "" if there is none."""
        return self.check["databases"][self.host]["sslrootcert"] if self.database else ""

    def read_database_ca_certificates(self, may_be_missing=False):
        """Return the PEM CA certificates for verifying the database that cache warming reads from, or "" without a CA.

        The result includes the certificates in the trusted/ directory next to the CA file. Raises AnsibleError if the
        CA file is unreadable, unless `may_be_missing` is true or the run is in check mode.
        """
        if not self.ca_path:
            return ""
        try:
            certificate = self._read_citus_ca_certificate() or self.inventory.source.read_file(self.ca_path)
        except AnsibleError:
            if not (may_be_missing or self["ansible_check_mode"]):
                raise
            certificate = ""
        return f"{certificate}\n{read_trusted_cas(os.path.dirname(self.ca_path))}"

    def _read_citus_ca_certificate(self):
        """Return citus_ca_certificate as PEM if cache warming verifies its database with the Citus CA, or else ""."""
        for name in self.groups["citus_coordinator"][:1]:
            node = self.inventory[name]
            if node["citus_ca_certificate"] and self.ca_path == f"{node['citus_ca_dir']}/ca.crt":
                # This role can run without the validation of Citus, and must not copy a misplaced key to hosts.
                return "\n".join(PEM_CERTIFICATE.findall(str(node["citus_ca_certificate"])))
        return ""

    def is_cache_role_needed(self):
        """Whether the cache role has work on this host: cache key families to set up, or old services to remove."""
        observed = self.get_registered_result("__redis_observed") or self.get_registered_result("__observed")
        programs = observed.get("facts", {}).get("programs", ["unknown"])
        return bool(self.instance and (self.families or any("redis-backup" not in path for path in programs)))

    def describe_warming_data_files(self):
        """Return the cache_warm_files arguments: the warming data files to upload and their directory on the host."""
        files = [{"family": name, "file": path} for name, path in find_warming_data_files(self.families).items()]
        return {"directory": self.data_directory, "files": files}


class Services(Cache):
    """The systemd services that warm the cache and export its metrics. Unwanted services are marked absent."""

    @functools.cached_property
    def automatically_warmed_families(self):
        """The cache key families that are warmed on a timer or after a restart or failover, as {name: family}.

        Each family's `warm.path` is set to the path of its warming data file on the host.
        """
        return {
            name: {**family, "warm": {**family["warm"], "path": f"{self.data_directory}/{name}.jsonl"}}
            for name, family in select_key_families_with_warming(self.families).items()
            if family["warm"].get("every") or family["warm"].get("after")
        }

    @functools.cached_property
    def is_monitored(self):
        return bool(self.families and self.groups["monitoring"])

    def describe_systemd_units(self, ca_may_be_missing=False):
        """Return the systemd_units arguments that install or remove the cache warming and metrics services."""
        warm_files, warm_units = self._describe_warming_services(ca_may_be_missing)
        metrics_files, metrics_units = self._describe_metrics_service()
        files = [*warm_files, *metrics_files]
        users = ["cistern-warm"] if self.automatically_warmed_families else []
        users += ["cistern-report"] if self.is_monitored else []
        sweep = [f"{UNIT_DIRECTORY}/cistern-cache-warm-{self.name}@*.timer"]
        if not find_warming_data_files(self.families):
            sweep.append(f"{self.data_directory}/*.jsonl")
        if users:
            files += build_python_package_file_specs(PROGRAM_DIRECTORY, "cache")
            sweep += list_installed_python_module_globs(PROGRAM_DIRECTORY)
        # The instances of a machine share these files, so no instance removes them.
        shared = [USER_FILES[user] for user in users]
        shared += ["etc/tmpfiles.d/cistern-report.conf"] if self.is_monitored else []
        files += [build_file_spec(f"/{path}", template=f"{path}.j2") for path in shared]
        if not self.is_monitored:
            files.append(build_file_spec(self._metrics_path, absent=True))
        # The playbooks that warm, invalidate and report need redis-py even if no service is installed.
        packages = [*(["python3-redis"] if self.families else []), *(["python3-psycopg2"] if self.database else [])]
        packages += ["python3-prometheus-client"] if self.is_monitored else []
        units = [*warm_units, *metrics_units]
        return {"files": files, "users": users, "units": units, "remove_unlisted": sweep, "packages": packages}

    def _describe_warming_services(self, ca_may_be_missing):
        """Return (file specifications, systemd units) for the cache warming services."""
        families, conf = self.automatically_warmed_families, f"/etc/cistern/cache-warm-{self.name}"
        service, watcher = f"cistern-cache-warm-{self.name}@", f"cistern-cache-watch-{self.name}.service"
        is_watched = any(family["warm"].get("after") for family in families.values())
        options = {"conf": conf, "has_database": bool(self.database), "has_ca": bool(self.ca_path)}
        options["timeout"] = self["cache_warm_timeout"]
        credentials = [
            self._describe_job_config_file(
                f"{conf}.json", "cache-warm.json", "0600", self._build_warming_job() if families else None
            ),
            build_file_spec(
                f"{conf}.database-password",
                "0600",
                content=f"{self['cache_warm_password']}\n",
                secret=True,
                absent=not (families and self.database),
            ),
            build_file_spec(
                f"{conf}.crt",
                content=self.read_database_ca_certificates(ca_may_be_missing) if families else "",
                absent=not (families and self.ca_path),
            ),
        ]
        services = [
            self._build_unit_file_spec(f"{service}.service", "cistern-cache-warm@.service", bool(families), **options),
            self._build_unit_file_spec(watcher, "cistern-cache-watch.service", is_watched, **options),
        ]
        timers = [
            self._build_unit_file_spec(
                f"{service}{name}.timer", "cistern-cache-warm@.timer", True, family_name=name, every=every
            )
            for name, family in families.items()
            if (every := family["warm"].get("every"))
        ]
        watcher_files = [
            *(file["path"] for file in credentials),
            "/etc/cistern/cistern-warm.password",
            certificates.get_client_certificate_paths(self.deployment)["certificate"],
            f"{UNIT_DIRECTORY}/{watcher}",
            *(file["path"] for file in build_python_package_file_specs(PROGRAM_DIRECTORY, "cache")),
        ]
        units = [{"name": watcher, "files": watcher_files, "absent": not is_watched}]
        units += [{"name": os.path.basename(timer["path"]), "files": [timer["path"]]} for timer in timers]
        return [*credentials, *services, *timers], units

    def _build_warming_job(self):
        return {
            "name": self.name,
            "deployment": self.deployment,
            "host": self.instance["addresses"][0],
            "port": self.instance["port"],
            "user": "cistern-warm",
            "rate": parse_integer_or_default(self["cache_warm_rate"], 0),
            "memory": float(self["cache_warm_maxmemory_ratio"]),
            "seconds": parse_integer_or_default(self["cache_warm_timeout"], 0),
            "families": self.automatically_warmed_families,
            "database": {**self.database, "ca": bool(self.ca_path)} if self.database else {},
        }

    def _describe_metrics_service(self):
        """Return (file specifications, systemd units) for the service that exports cache metrics."""
        unit, conf = f"cistern-cache-metrics-{self.name}", f"/etc/cistern/cache-metrics-{self.name}.json"
        wanted, every = self.is_monitored, self["cache_metrics_interval"]
        files = [
            self._describe_job_config_file(
                conf, "cache-metrics.json", "0644", self._build_metrics_job() if wanted else None
            ),
            self._build_unit_file_spec(
                f"{unit}.service", "cistern-cache-metrics.service", wanted, conf=conf, directory=METRICS_DIRECTORY
            ),
            self._build_unit_file_spec(f"{unit}.timer", "cistern-cache-metrics.timer", wanted, every=every),
        ]
        return files, [{"name": f"{unit}.timer", "files": [f"{UNIT_DIRECTORY}/{unit}.timer"], "absent": not wanted}]

    def _build_metrics_job(self):
        families = {name: {key: each[key] for key in ("key", "type", "ttl")} for name, each in self.families.items()}
        return {
            "host": self.host,
            "addresses": self.instance["addresses"],
            "port": self.instance["port"],
            "user": "cistern-report",
            "nodes": deployments.list_nodes(self.deployment, self.check["instances"]),
            "rate": parse_integer_or_default(self["cache_metrics_rate"], 0),
            "file": self._metrics_path,
            "policy": {"deployment": self.deployment, "families": families},
        }

    @property
    def _metrics_path(self):
        return f"{METRICS_DIRECTORY}/cistern-cache-{self.name}.prom"

    def _describe_job_config_file(self, path, template, mode, job):
        return build_file_spec(path, mode, template=f"etc/cistern/{template}.j2", vars={"job": job}, absent=not job)

    def _build_unit_file_spec(self, name, template, is_wanted, **own):
        uses_mtls = self["redis_tls_clients"] != "password" and self["redis_tls"] in ("both", "required")
        own.update(
            deployment=self.deployment,
            server_unit=flavors.get_flavor_by_name(self["redis_flavor"]).format_unit_name(self.instance["name"]),
            client_key=certificates.get_client_certificate_paths(self.deployment)["key"] if uses_mtls else "",
        )
        template = f"etc/systemd/system/{template}.j2"
        return build_file_spec(f"{UNIT_DIRECTORY}/{name}", template=template, vars=own, absent=not is_wanted)

    def build_host_inspection_options(self):
        """Return the observe module's options for inspecting the cache services, or {} without a Redis instance."""
        if self.host not in self.get_registered_result("__cache_check").get("instances", {}):
            return {}
        # The Citus role may create the CA later in the same run, so a missing CA is only a difference here.
        units = self.describe_systemd_units(ca_may_be_missing=True)
        return {"cache": units, "needs_changes": {"cache": {"has_files": bool(find_warming_data_files(self.families))}}}


class Operations(Cache):
    """The requests and results of the cache_warm.yml and cache_invalidate.yml playbooks."""

    @functools.cached_property
    def _request(self):
        deployment, names = (self.variables.get(name, "") for name in ("cistern_target", "cache_warm_families"))
        return deployments.resolve_cache_warming_request(self.check["policies"], deployment, names)

    def describe_cache_warming_request(self):
        """Return the validated cache warming request, as {errors, deployment, families, files, locks, applies}.

        `applies` is true if this host belongs to the Redis deployment to warm.
        """
        deployment = self._request["deployment"]
        return {
            **self._request,
            "files": find_warming_data_files(self._request["families"]),
            "locks": self.list_deployment_lock_hosts(deployment),
            "applies": bool(deployment) and deployment == self.deployment,
        }

    def build_cache_warming_connection_args(self):
        """Return the Redis and database connection arguments of the cache_warm module for this host."""
        secrets = {"password": self["cache_warm_password"], "ca": self.read_database_ca_certificates()}
        return {
            "name": self.name,
            "host": self.instance["addresses"][0],
            "port": self.instance["port"],
            "database": {**self.database, **secrets} if self.database else {},
        }

    def list_deployment_lock_hosts(self, target):
        return list_hosts_that_can_store_lock(self.check["members"], "redis", [target])

    def list_lock_hosts_for_cache_flush(self):
        """Return the hosts that store the deployment lock for a full cache flush, or [] for any other invalidation."""
        deployment, _errors = deployments.select_deployment(
            self.variables.get("cistern_target"), self.check["policies"]
        )
        return self.list_deployment_lock_hosts(deployment) if deployment and self.is_enabled("cache_flush") else []

    def find_warming_problem(self):
        """Return an error message if cache warming skipped cluster slots whose primary did not respond, or ""."""
        results = [
            result for result in self.collect_registered_results("__cache_warmed").values() if "skipped" not in result
        ]
        # A failed result has no slots, and its own error has been reported.
        slots = [result.get("slots", [f"0-{redis_slots.COUNT - 1}"]) for result in results]
        return _describe_slots_without_primary(slots, "warmed")

    def find_invalidation_problem(self):
        """Return an error message if stale keys may remain after a cache invalidation, or ""."""
        results = self.collect_registered_results("__cache_invalidated").values()
        primaries = [result for result in results if result.get("role") == "primary"]
        problem = _describe_slots_without_primary([result["slots"] for result in primaries], "deleted")
        if not problem and any(result["moved"] for result in primaries):
            return (
                "[CACHE_SLOTS_MOVED] Cluster slots migrated during the run, so stale keys may remain in them. Run "
                "the playbook again."
            )
        return problem


def describe_service_removal(variables):
    """Return the systemd_units arguments that remove the cache services of an instance. Needs no cache_check."""
    services = Services(variables)
    services.instance = {"deployment": variables["redis_deployment"], "name": variables["redis_instance"]}
    services.families = {}
    options = services.describe_systemd_units()
    checkpoints = f"/var/lib/cistern/cache-warm/{services.name}/*"
    return {**options, "remove_unlisted": [*options["remove_unlisted"], checkpoints]}


def find_warming_data_files(families):
    """Return {name: data file path on the controller} for the cache key families that are warmed from a file."""
    return {
        name: each["warm"]["file"]
        for name, each in select_key_families_with_warming(families).items()
        if "file" in each["warm"]
    }


def _describe_slots_without_primary(slots, action):
    """Return an error message if the primary of some cluster slots did not respond, or "".

    `slots` contains a list of slot ranges for each instance that responded.
    """
    missing = shards.format_uncovered_slots(slots)
    if not missing:
        return ""
    scope, keys = (f" for {missing}", "their keys were not") if any(slots) else ("", "no keys were")
    return (
        f"[CACHE_NO_PRIMARY] No primary responded{scope}, so {keys} {action}. "
        "Find the primary with playbooks/doctor.yml, then run this playbook again."
    )


SPECS = {
    "is_needed": lambda variables: Cache(variables).is_cache_role_needed(),
    "data_files": lambda variables: Cache(variables).describe_warming_data_files(),
    "units": lambda variables: Services(variables).describe_systemd_units(),
    "observation": lambda variables: Services(variables).build_host_inspection_options(),
    "warm_request": lambda variables: Operations(variables).describe_cache_warming_request(),
    "warm_connection": lambda variables: Operations(variables).build_cache_warming_connection_args(),
    "warm_problem": lambda variables: Operations(variables).find_warming_problem(),
    "flush_locks": lambda variables: Operations(variables).list_lock_hosts_for_cache_flush(),
    "invalidate_problem": lambda variables: Operations(variables).find_invalidation_problem(),
    "reports": lambda variables: Model(variables).collect_registered_results("__cache_reported"),
}
