"""The desired state of the cache role on one Redis instance, and the arguments of the role's operations."""

from __future__ import annotations

import dataclasses
import os
import re
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from functools import cached_property

from ansible.errors import AnsibleError

from ...module_utils.cache import invalidate
from ...module_utils.cache.inspect.metrics import MetricsJob
from ...module_utils.cache.inspect.survey import InstanceResult
from ...module_utils.cache.policy import Family, Policy, parse_time_span
from ...module_utils.cache.warm import control
from ...module_utils.cache.warm.spec import Database, Job
from ...module_utils.host.facts import Facts
from ...module_utils.host.findings import Finding, format_all
from ...module_utils.redis.cluster import slots as redis_slots
from ...module_utils.units.spec import Unit, UnitsSpec
from ..cache import deployments, shards
from ..cache.spec import CacheCheck, read_cache
from ..citus.spec import read_node
from ..common.certificates import read_trusted_cas
from ..common.hostvars import HostVariables
from ..common.locking import LockHost, list_lock_hosts
from ..common.rendering import FileTemplate
from ..common.results import Register
from ..redis import certificates
from ..redis.settings import describe_service_user, require_service_users
from ..redis.spec import OFF, Instance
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
WARM_USER, REPORT_USER = "cistern-warm", "cistern-report"
PEM_CERTIFICATE = re.compile(r"-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----")


@dataclass(frozen=True)
class DataFiles:
    """The source files of cache warming."""

    directory: str
    # Maps each file name in the directory to an absolute path on the controller.
    files: dict[str, str]


@dataclass(frozen=True)
class WarmingConditions:
    errors: list[str]
    # Whether this host belongs to the deployment to warm.
    applies: bool
    has_files: bool
    locks: list[LockHost]


class Cache(Model):
    """The cache configuration of one Redis instance."""

    def __init__(self, variables: HostVariables) -> None:
        super().__init__(variables)
        self.spec = read_cache(variables)
        self.instance = self.spec.instance

    @cached_property
    def check(self) -> CacheCheck:
        return self.results.require(Register.CACHE_CHECK, CacheCheck)

    @cached_property
    def policy(self) -> Policy:
        """It has no families if the host has no Redis instance, or if the deployment is not a cache."""
        location = self.check.instances.get(self.host)
        return (self.check.policies.get(location.deployment) if location else None) or Policy("")

    @property
    def name(self) -> str:
        return self.instance.service_name

    @property
    def data_directory(self) -> str:
        return f"/var/lib/cistern/cache-warm-data/{self.name}"

    @cached_property
    def database(self) -> Database | None:
        """The source of cache warming, without password and CA, or None if no SQL query is used."""
        if not any(warm.sql for warm in self.policy.warming.values()):
            return None
        source, timeout = self.check.databases[self.host], self.spec.settings.warm_query_timeout
        return Database(source.host, source.port, source.name, source.user, source.sslmode, timeout)

    @property
    def ca_path(self) -> str:
        """The controller path of the CA certificate of the cache warming database, or "" if there is none."""
        return self.check.databases[self.host].sslrootcert if self.database else ""

    def read_database_ca_certificates(self, may_be_missing: bool = False) -> str:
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

    def _read_citus_ca_certificate(self) -> str:
        """Return citus_ca_certificate as PEM if cache warming verifies its database with the Citus CA, or else ""."""
        for name in self.groups["citus_coordinator"][:1]:
            authority = read_node(self.inventory[name]).authority
            if self.ca_path == f"{authority.dir}/ca.crt":
                # This role can run without the validation of Citus, and must not copy a misplaced key to hosts.
                return "\n".join(PEM_CERTIFICATE.findall(authority.certificate))
        return ""

    def is_cache_role_needed(self) -> bool:
        """Whether the cache role has work on this host: cache key families to set up, or old services to remove."""
        if self.host not in self.check.instances:
            return False
        facts = self.results.get_first((Register.REDIS_OBSERVED, Register.OBSERVED), Facts, part="facts")
        return bool(self.policy.families) or not facts or any("redis-backup" not in path for path in facts.programs)

    def describe_warming_data_files(self) -> DataFiles:
        files = {f"{name}.jsonl": path for name, path in self.policy.data_files.items()}
        return DataFiles(self.data_directory, files)


class Services(Cache):
    """The systemd services that warm the cache and export its metrics. Unwanted services are marked absent."""

    @cached_property
    def automatically_warmed_families(self) -> dict[str, Family]:
        """The cache key families that are warmed on a timer or after a restart or failover."""
        warming = self.policy.warming
        return {name: self.policy.families[name] for name, warm in warming.items() if warm.every or warm.after}

    @cached_property
    def is_monitored(self) -> bool:
        return bool(self.policy.families and self.inventory.is_monitored)

    def describe_systemd_units(self, ca_may_be_missing: bool = False) -> UnitsSpec:
        """Return the systemd_units arguments that install or remove the cache warming and metrics services."""
        warm_files, warm_units = self._describe_warming_services(ca_may_be_missing)
        metrics_files, metrics_units = self._describe_metrics_service()
        files = [*warm_files, *metrics_files]
        users = [WARM_USER] if self.automatically_warmed_families else []
        users += [REPORT_USER] if self.is_monitored else []
        sweep = [f"{UNIT_DIRECTORY}/cistern-cache-warm-{self.name}@*.timer"]
        if not self.policy.data_files:
            sweep.append(f"{self.data_directory}/*.jsonl")
        if users:
            files += list_program_files()
            sweep += list_installed_python_module_globs(PROGRAM_DIRECTORY)
        # The instances of a machine share these files, so no instance removes them.
        shared = [f"etc/sysusers.d/{user}.conf" for user in users]
        shared += ["etc/tmpfiles.d/cistern-report.conf"] if self.is_monitored else []
        files += [build_file_spec(f"/{path}", template=f"{path}.j2") for path in shared]
        if not self.is_monitored:
            files.append(build_file_spec(self._metrics_path, absent=True))
        # The playbooks that warm, invalidate and report need redis-py even if no service is installed.
        packages = ["python3-redis"] if self.policy.families else []
        packages += ["python3-psycopg2"] if self.database else []
        packages += ["python3-prometheus-client"] if self.is_monitored else []
        return UnitsSpec(files, users, [*warm_units, *metrics_units], remove_unlisted=sweep, packages=packages)

    def describe_units_to_install(self) -> UnitsSpec:
        """Like describe_systemd_units(), but refuse to install services whose Redis user does not exist yet."""
        units = self._add_password_removals(self.describe_systemd_units())
        return units if self["ansible_check_mode"] else require_service_users(units, self.host)

    def _add_password_removals(self, units: UnitsSpec) -> UnitsSpec:
        """Return `units` with the removal of the Redis passwords that no cache on this machine uses."""
        locate, check = self.inventory.get_ssh_address_and_port, self.check
        # The families of an instance outside the play may be in the variables of another play.
        known = {*check.instances, *self.inventory.source.current["groups"].get("redis", [])}
        if locate(self.host) in map(locate, known - {*self["ansible_play_hosts_all"]}):
            return units
        local = [each for name, each in check.caches.items() if locate(self.host) in map(locate, check.members[name])]
        is_used = {
            WARM_USER: any(policy.warming for policy in local),
            REPORT_USER: bool(local) and self.inventory.is_monitored,
        }
        paths = [describe_service_user(name, "").path for name in is_used if not is_used[name]]
        return dataclasses.replace(units, files=[*units.files, *(build_file_spec(path, absent=True) for path in paths)])

    def _describe_warming_services(self, ca_may_be_missing: bool) -> tuple[list[FileTemplate], list[Unit]]:
        families, conf = self.automatically_warmed_families, f"/etc/cistern/cache-warm-{self.name}"
        service, watcher = f"cistern-cache-warm-{self.name}@", f"cistern-cache-watch-{self.name}.service"
        is_watched, settings = any(warm.after for warm in self.policy.warming.values()), self.spec.settings
        options = {
            "conf": conf,
            "has_database": bool(self.database),
            "has_ca": bool(self.ca_path),
            "timeout": settings.warm_timeout,
        }
        credentials = [
            _describe_job_config_file(
                f"{conf}.json", "cache-warm.json", "0600", self._build_warming_job() if families else None
            ),
            build_file_spec(
                f"{conf}.database-password",
                "0600",
                content=f"{settings.warm_password}\n",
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
            self._describe_warming_timer(f"{service}{name}.timer", name, warm.every)
            for name, warm in self.policy.warming.items()
            if warm.every
        ]
        watcher_files = [
            *(file.path for file in credentials),
            f"/etc/cistern/{WARM_USER}.password",
            certificates.get_client_certificate_paths(self.instance.deployment).certificate,
            f"{UNIT_DIRECTORY}/{watcher}",
            *(file.path for file in list_program_files()),
        ]
        units = [Unit(watcher, watcher_files, absent=not is_watched)]
        units += [Unit(os.path.basename(timer.path), [timer.path]) for timer in timers]
        return [*credentials, *services, *timers], units

    def _describe_warming_timer(self, unit: str, family: str, every: str) -> FileTemplate:
        # The first run leaves time to copy the data files, and at boot to start Redis and the database.
        times = {"first": every if parse_time_span(every) < 60 else "1min", "every": every}
        return self._build_unit_file_spec(unit, "cistern-cache-warm@.timer", True, family_name=family, **times)

    def _build_warming_job(self) -> Job:
        settings = self.spec.settings
        return Job(
            deployment=self.instance.deployment,
            name=self.name,
            host=self.instance.bind[0],
            port=self.instance.local_port,
            families=self.automatically_warmed_families,
            data_dir=self.data_directory,
            rate=settings.warm_rate,
            maxmemory_ratio=settings.warm_maxmemory_ratio,
            timeout=settings.warm_timeout,
            user=WARM_USER,
            database=self.database,
            ca_file="database.crt" if self.ca_path else "",
        )

    def _describe_metrics_service(self) -> tuple[list[FileTemplate], list[Unit]]:
        unit, conf = f"cistern-cache-metrics-{self.name}", f"/etc/cistern/cache-metrics-{self.name}.json"
        wanted, every = self.is_monitored, self.spec.settings.metrics_interval
        files = [
            _describe_job_config_file(
                conf, "cache-metrics.json", "0644", self._build_metrics_job() if wanted else None
            ),
            self._build_unit_file_spec(
                f"{unit}.service", "cistern-cache-metrics.service", wanted, conf=conf, directory=METRICS_DIRECTORY
            ),
            self._build_unit_file_spec(f"{unit}.timer", "cistern-cache-metrics.timer", wanted, every=every),
        ]
        timer = Unit(f"{unit}.timer", [f"{UNIT_DIRECTORY}/{unit}.timer"], absent=not wanted)
        # A running job would write the metrics file again after its removal.
        return files, [timer] if wanted else [timer, Unit(f"{unit}.service", absent=True)]

    def _build_metrics_job(self) -> MetricsJob:
        # Every user can read the job's file, so it omits the warming queries and their parameters.
        families = {name: Family(each.key, each.ttl, each.type) for name, each in self.policy.families.items()}
        return MetricsJob(
            host=self.host,
            addresses=self.instance.bind,
            port=self.instance.local_port,
            user=REPORT_USER,
            nodes=self.check.list_nodes(self.policy.deployment),
            rate=self.spec.settings.metrics_rate,
            file=self._metrics_path,
            policy=Policy(self.policy.deployment, families),
        )

    @property
    def _metrics_path(self) -> str:
        return f"{METRICS_DIRECTORY}/cistern-cache-{self.name}.prom"

    def _build_unit_file_spec(self, name: str, template: str, is_wanted: bool, **own: object) -> FileTemplate:
        instance = self.instance
        uses_mtls = instance.tls_clients != "password" and instance.tls != OFF
        own.update(
            deployment=instance.deployment,
            server_unit=instance.unit,
            client_key=certificates.get_client_certificate_paths(instance.deployment).key if uses_mtls else "",
        )
        template = f"etc/systemd/system/{template}.j2"
        return build_file_spec(f"{UNIT_DIRECTORY}/{name}", template=template, vars=own, absent=not is_wanted)

    def build_host_inspection_options(self) -> dict[str, object]:
        """Return a request for the action observe, which is empty on a host without a Redis instance."""
        check = self.results.get(Register.CACHE_CHECK, CacheCheck)
        if not check or self.host not in check.instances:
            return {}
        # The Citus role may create the CA later in the same run, so a missing CA is only a difference here.
        units = self._add_password_removals(self.describe_systemd_units(ca_may_be_missing=True))
        data_files: dict[str, object] = {"cache_files": {}} if self.policy.data_files else {}
        return {"cache": units, "needs_changes": {"cache": {}, **data_files}}


def list_program_files() -> list[FileTemplate]:
    return build_python_package_file_specs(PROGRAM_DIRECTORY, "cache", "main.py")


def _describe_job_config_file(path: str, template: str, mode: str, job: Job | MetricsJob | None) -> FileTemplate:
    return build_file_spec(path, mode, template=f"etc/cistern/{template}.j2", vars={"job": job}, absent=not job)


class Operations(Cache):
    """The requests and results of the cache_warm.yml, cache_invalidate.yml and cache_report.yml playbooks."""

    @property
    def _target(self) -> str:
        return str(self.variables.get("cistern_target") or "")

    @cached_property
    def _request(self) -> deployments.WarmingRequest:
        names = str(self.variables.get("cache_warm_families", ""))
        return deployments.resolve_cache_warming_request(self.check.policies, self._target, names)

    def compute_warming_conditions(self) -> WarmingConditions:
        request = self._request
        return WarmingConditions(
            errors=format_all(request.errors),
            applies=bool(request.deployment) and request.deployment == self.policy.deployment,
            has_files=bool(Policy(request.deployment, request.families).data_files),
            locks=self._list_lock_hosts(request.deployment),
        )

    def build_warming_options(self) -> control.Request:
        """Return the options of the cache_warm module for this host."""
        settings, database = self.spec.settings, self.database
        if database:
            ca = self.read_database_ca_certificates()
            database = dataclasses.replace(database, password=settings.warm_password, ca=ca)
        return control.Request(
            deployment=self._request.deployment,
            name=self.name,
            host=self.instance.bind[0],
            port=self.instance.local_port,
            password=self.instance.password,
            families=self._request.families,
            data_dir=self.data_directory,
            rate=settings.warm_rate,
            maxmemory_ratio=settings.warm_maxmemory_ratio,
            timeout=settings.warm_timeout,
            database=database,
            stop=self.is_enabled("cache_warm_stop"),
        )

    def _list_lock_hosts(self, deployment: str) -> list[LockHost]:
        return list_lock_hosts("redis", {deployment: self.check.members.get(deployment, [])})

    def list_lock_hosts_for_cache_flush(self) -> list[LockHost]:
        """Return the hosts that store the deployment lock for a full cache flush, or [] for any other invalidation."""
        deployment = deployments.select_deployment(self._target, self.check.caches)
        return (
            self._list_lock_hosts(deployment) if isinstance(deployment, str) and self.is_enabled("cache_flush") else []
        )

    def find_warming_problem(self) -> Finding | None:
        """Return an error if cache warming skipped cluster slots whose primary did not respond."""
        slots = []
        for host in self["ansible_play_hosts_all"]:
            result = self.results.get_even_if_failed(Register.CACHE_WARMED, control.Result, host)
            if result and not self.results.is_unreachable(Register.CACHE_WARMED, host):
                # A host that failed before it queried its slots has reported its own error.
                slots.append([f"0-{redis_slots.COUNT - 1}"] if result.slots is None else result.slots)
        return self._find_unreachable_standalone(Register.CACHE_WARMED) or _describe_slots_without_primary(
            slots, "warmed"
        )

    def _find_unreachable_standalone(self, register: Register) -> Finding | None:
        """Other modes need only their primaries, but each standalone instance has its own keys."""
        down = [host for host in self["ansible_play_hosts_all"] if self.results.is_unreachable(register, host)]
        if hosts := ", ".join(host for host in down if not Instance(self.inventory[host]).mode.linked):
            return Finding("HOST_UNREACHABLE", "cannot connect over SSH", "Rerun when the machine is back.", hosts)
        return None

    def find_invalidation_problem(self) -> Finding | None:
        """Return an error if stale keys may remain after a cache invalidation."""
        results = self.results.collect(Register.CACHE_INVALIDATED, invalidate.Result).values()
        primaries = [result for result in results if result.role == "primary"]
        problem = _describe_slots_without_primary([result.slots for result in primaries], "deleted")
        if not problem and any(result.moved for result in primaries):
            moved = "Cluster slots migrated during the run, so stale keys may remain in them"
            return Finding("CACHE_SLOTS_MOVED", moved, "Run the playbook again.")
        return self._find_unreachable_standalone(Register.CACHE_INVALIDATED) or problem

    def collect_reports(self) -> dict[str, InstanceResult]:
        """Return the results of cache_report. For a host that is unreachable or failed, the result is the reason."""
        reports = self.results.collect(Register.CACHE_REPORTED, InstanceResult)
        for host in self["ansible_play_hosts_all"]:
            status = self.results.get_status(Register.CACHE_REPORTED, host)
            if status and status.unreachable:
                reports[host] = InstanceResult(Finding("HOST_UNREACHABLE", "the host is unreachable over SSH"))
            elif status and status.failed:
                reports[host] = InstanceResult(Finding("CACHE_SCAN_FAILED", str(status.msg or "the module failed")))
        return reports


def describe_service_removal(variables: HostVariables) -> UnitsSpec:
    """Return the systemd_units arguments that remove the cache services of an instance. Needs no cache_check."""
    services = Services(variables)
    services.policy = Policy(services.instance.deployment)
    units, checkpoints = services.describe_systemd_units(), f"/var/lib/cistern/cache-warm/{services.name}/*"
    return dataclasses.replace(units, remove_unlisted=[*units.remove_unlisted, checkpoints])


def _describe_slots_without_primary(slots: Sequence[list[str]], action: str) -> Finding | None:
    """Return an error if the primary of some cluster slots did not respond.

    `slots` contains a list of slot ranges for each instance that responded.
    """
    missing = shards.format_uncovered_slots(slots)
    if not missing:
        return None
    scope, keys = (f" for {missing}", "their keys were not") if any(slots) else ("", "no keys were")
    return Finding(
        "CACHE_NO_PRIMARY",
        f"No primary responded{scope}, so {keys} {action}",
        "Find the primary with cistern.core.doctor, then run this playbook again.",
    )


SPECS: dict[str, Callable[[HostVariables], object]] = {
    "is_needed": lambda variables: Cache(variables).is_cache_role_needed(),
    "data_files": lambda variables: Cache(variables).describe_warming_data_files(),
    "units": lambda variables: Services(variables).describe_units_to_install(),
    "observation": lambda variables: Services(variables).build_host_inspection_options(),
    "warm_request": lambda variables: Operations(variables).compute_warming_conditions(),
    "warm_options": lambda variables: Operations(variables).build_warming_options(),
    "warm_problem": lambda variables: str(Operations(variables).find_warming_problem() or ""),
    "flush_locks": lambda variables: Operations(variables).list_lock_hosts_for_cache_flush(),
    "invalidate_problem": lambda variables: str(Operations(variables).find_invalidation_problem() or ""),
    "reports": lambda variables: Operations(variables).collect_reports(),
}
