"""The task arguments for the Redis instance of one inventory host."""

from __future__ import annotations

import dataclasses
import os.path
from dataclasses import dataclass
from functools import cached_property

from ...module_utils.host.certificate import Certificate
from ...module_utils.host.files import File
from ...module_utils.redis import acl, data_files, flavors, modes, source_spec, topology
from ...module_utils.redis.cluster.spec import ClusterSpec
from ...module_utils.redis.instance.results import ConfigResult, InstanceReport
from ...module_utils.redis.modules import Modules
from ...module_utils.redis.tls import DIRECTORY, ENDPOINTS
from ..cache import acl_rules
from ..common.rendering import FileTemplate
from ..common.results import Register
from ..redis import certificates, packages, proxies, settings, users
from ..redis.clusters import build_cluster_spec
from ..redis.conf_syntax import Directives
from ..redis.deployments import Deployment
from ..redis.module_args import UnrenderedInstance
from ..redis.spec import Instance
from .base import build_file_spec, build_python_package_file_specs
from .redis_host import (
    DROP_IN_TEMPLATES,
    IMAGE_PRESET,
    TLS_PACKAGES,
    CertificateTasks,
    Outcome,
    PackageTasks,
    RedisHost,
)
from .signing import NamedAuthority

# tasks/configure.yml must name the same template, or each inspection would report a difference.
CONF_TEMPLATE = "etc/redis/redis.conf.j2"


@dataclass(frozen=True)
class Server:
    """The port, passwords and topology that modules need to connect to an instance and its deployment."""

    conf: str
    addresses: list[str]
    port: int
    # None for a standalone instance, and outside cluster mode.
    deployment: topology.Deployment | None
    cluster: ClusterSpec | None
    is_linked: bool
    is_cluster: bool
    is_leader: bool
    sentinel_passwords: list[str]
    replication_password: str


@dataclass(frozen=True)
class Rollout:
    """The conditions of tasks/configure.yml and tasks/replication.yml."""

    configures: bool
    is_halted: bool
    # Whether tasks/high_availability.yml has a task for this instance.
    needs_more_tasks: bool
    restricts_bus: bool
    settles: bool
    forms_cluster: bool
    waits_for_sync: bool
    raises_min_replicas: bool
    verified_hosts: list[str]


@dataclass(frozen=True)
class RollingRestart:
    """Restarts one instance per deployment at a time, replicas first."""

    # The batch numbers, starting at 0, and the batch in which this host restarts, or -1 if it does not.
    batches: list[int]
    batch: int
    # The hosts of all batches.
    hosts: list[str]
    # Whether this host must undo its pending changes, because an instance failed to start.
    reverts: bool
    # Whether this host spreads the Redis Cluster's primaries over the machines afterwards.
    balances_cluster: bool


class RedisInstance(RedisHost):
    @cached_property
    def spec(self) -> Instance:
        return Instance(self.variables)

    @property
    def deployment_name(self) -> str:
        return self.spec.deployment

    @property
    def deployment(self) -> Deployment:
        return self.deployments[self.deployment_name]

    @property
    def node(self) -> topology.Node:
        return self.deployment.get_node(self.host)

    @property
    def mode(self) -> modes.Mode:
        return self.spec.mode

    @property
    def name(self) -> str:
        return self.spec.service_name

    @property
    def unit(self) -> str:
        return self.spec.unit

    @property
    def conf_path(self) -> str:
        return self.spec.conf_path

    @property
    def has_tls(self) -> bool:
        return self.deployment.has_tls

    @property
    def port(self) -> int:
        """The Redis port that Ansible modules and services on this host connect to."""
        return settings.get_local_port(self.spec, self.deployment)

    @property
    def is_backed_up(self) -> bool:
        return self.spec.backup is not None

    @property
    def sentinel_passwords(self) -> list[str]:
        return self.get_sentinel_passwords(self.deployment)

    @property
    def replication_password(self) -> str:
        return users.get_peer_password(self.spec, users.REPLICA)

    @property
    def report(self) -> InstanceReport:
        return self.observed.instance or InstanceReport()

    @cached_property
    def settings(self) -> Directives:
        """All directives for redis.conf."""
        return settings.build_directives(self.spec, self.deployment, self.certificate)

    @property
    def modules(self) -> Modules:
        return Modules(self.spec.module_lines, self.spec.packaged_modules)

    # TLS

    @property
    def authority(self) -> NamedAuthority:
        return self.describe_certificate_authority(self.deployment_name, self.host)

    @cached_property
    def certificate(self) -> Certificate | None:
        if not self.has_tls:
            return None
        return certificates.describe_server_certificate(
            self.spec.authority,
            self.host,
            self.deployment_name,
            self.name,
            self.list_certificate_names(self.spec.bind),
            self.spec.rotate_certificates == self.deployment_name,
            self.read_signed_certificate(self.report.certificate),
            self.deployment.clients,
        )

    @property
    def client_key(self) -> str:
        """The path of the key that local services use for mTLS, or ""."""
        return self.certificate.client.key if self.certificate and self.certificate.client else ""

    @property
    def tls_files(self) -> list[File]:
        if self.has_tls:
            return certificates.list_ca_bundle_and_tls_endpoint_files(self.deployment, self.spec.authority)
        return [build_file_spec(f"{DIRECTORY}/{self.deployment_name}/{ENDPOINTS}", absent=True)]

    def plan_instance_certificates(self) -> CertificateTasks:
        if not self.certificate:
            return CertificateTasks()
        # The instances of a deployment on one machine share the client certificate.
        tasks = self.plan_certificate_issuance(
            self.report.certificate, [self.deployment], self.authority, self.certificate, self.machine.is_first
        )
        # The tasks read this again after another member has failed in one of them.
        return dataclasses.replace(tasks, is_needed=tasks.is_needed and not self.is_halted)

    # The external primary. Few inventories have one, so its code is imported lazily.

    @property
    def external_primary(self) -> source_spec.Source | None:
        if not (external := self.spec.external_primary):
            return None
        from ..redis import following

        return following.describe_source(self.spec, external, self.has_tls)

    @property
    def follower_files(self) -> list[File]:
        if not (external := self.spec.external_primary) or not external.ca_certificate or not self.certificate:
            return []
        from ..redis import following

        return [following.describe_ca_bundle(self.spec, external, self.certificate.bundles[self.certificate.peer_ca])]

    # Users

    @property
    def backup_cluster_password(self) -> str:
        return settings.derive_backup_cluster_password(self.spec)

    @property
    def exports_cache_key_metrics(self) -> bool:
        return self.is_monitored and self.spec.has_cache_families

    @property
    def users(self) -> list[acl.User]:
        """All ACL users: those of services such as the exporter, of redis_users, and any that replace `default`."""
        warming = acl_rules.build_cache_warming_acl_rules(self["cache_families"], self.mode.has_slots)
        uses_cache = any(user.cache for user in self.spec.present_users)
        return [
            *settings.list_service_users(self.spec, self.is_monitored, self.exports_cache_key_metrics, warming),
            *users.build_declared_users(self.spec, self.application_rules if uses_cache else ""),
            *users.build_internal_users(self.spec),
            *([proxies.describe_user(self.spec)] if self.deployment_name in self.check.proxied else []),
        ]

    @property
    def application_rules(self) -> str:
        return acl_rules.build_application_rules(self["cache_families"], self.mode.has_slots)

    # Files

    @property
    def kernel_settings(self) -> dict[str, int | str]:
        return settings.build_kernel_settings(self.machine.tcp_backlog)

    @property
    def has_custom_log(self) -> bool:
        return bool(self.spec.log_file) and not flavors.is_packaged_log(self.spec.log_file, "server")

    def _build_drop_in(self, name: str, needs_restart: bool = False, **values: object) -> FileTemplate:
        return build_file_spec(
            f"/etc/systemd/system/{self.unit}.d/{name}",
            template=f"{DROP_IN_TEMPLATES}/{name}.j2",
            vars=values,
            needs_restart=needs_restart,
            needs_daemon_reload=not needs_restart,
        )

    def _build_aof_check(self) -> FileTemplate:
        values = self.spec.directives
        directives = ("dbfilename", "appenddirname", "appendfilename")
        names = [str(values.get(name) or data_files.DEFAULTS[name]) for name in directives]
        drop_in = self._build_drop_in("cistern-verify-aof.conf", conf=self.conf_path, names=names)
        return dataclasses.replace(drop_in, absent=str(values.get("appendonly")).lower() not in ("true", "yes"))

    @property
    def start_guard_file(self) -> FileTemplate:
        # During a removal, the deployment may no longer exist.
        nodes = self.deployment.nodes if self.deployment_name in self.deployments else []
        members = {node.host: [node.endpoint, *filter(None, [node.other])] for node in nodes}
        return build_file_spec(
            f"/var/lib/cistern-start-guard/{self.unit}.json",
            template="var/lib/cistern-start-guard/redis-server.service.json.j2",
            vars={"conf": self.conf_path, "members": members},
            absent=not self.mode.linked,
        )

    def list_service_files(self) -> list[FileTemplate]:
        """Return this instance's systemd drop-ins, pre-start data check and logrotate rule."""
        return [
            self._build_drop_in("cistern.conf", needs_restart=True, max_clients=self.spec.get_integer("maxclients")),
            self._build_drop_in("cistern-restart.conf", seconds=settings.compute_restart_seconds(self.spec)),
            self._build_drop_in("cistern-sandbox.conf"),
            # In a container, systemd may be unable to lower the score, and the unit would not start.
            dataclasses.replace(self._build_drop_in("cistern-oom.conf", needs_restart=True), unless_container=True),
            self.start_guard_file,
            dataclasses.replace(self._build_drop_in("cistern-start-guard.conf"), absent=not self.mode.linked),
            self._build_aof_check(),
            build_file_spec(
                f"/etc/logrotate.d/{self.name}-cistern",
                template="etc/logrotate.d/redis.j2",
                absent=not self.spec.log_file,
            ),
        ]

    @property
    def files(self) -> list[File]:
        files: list[File] = []
        if self.mode.linked:
            # The guard has its own copy of the shared modules, so another role cannot prevent Redis from starting.
            files += [build_file_spec("/var/lib/cistern-start-guard", "0750", self.flavor.name)]
            files += build_python_package_file_specs("/usr/local/lib/cistern_start_guard", "redis/start_guard")
        files += [self.config_directory, build_file_spec(self.spec.data_dir, "0750", self.flavor.name)]
        files += [*self.list_service_files(), *self.tls_files, *self.follower_files]
        if self.has_custom_log:
            files += [build_file_spec(os.path.dirname(self.spec.log_file), "2750", self.flavor.name, "adm")]
        if self.machine.is_owner:
            values = {"kernel": self.kernel_settings}
            absent = not self.spec.tune_kernel
            files += [
                build_file_spec(path, template=template, vars=values, absent=absent, only_if_own=True)
                for path, template in (
                    ("/etc/sysctl.d/60-redis.conf", "etc/sysctl.d/60-redis.conf.j2"),
                    ("/etc/tmpfiles.d/redis-hugepages.conf", "etc/tmpfiles.d/redis.conf.j2"),
                )
            ]
            files += [*self.upgrade_exclusion_files, build_file_spec(IMAGE_PRESET, absent=True)]
        return files

    # Module arguments

    @property
    def package_names(self) -> list[str]:
        # redis-server requires redis-tools of the same version.
        optional = {
            self.flavor.sentinel: self.manages_sentinel,
            **dict.fromkeys(TLS_PACKAGES, self.has_tls or self.machine.has_tls),
        }
        return [self.flavor.server, *self.common_package_names, *filter(optional.get, optional)]

    def plan_instance_packages(self) -> PackageTasks:
        tasks = self.plan_package_installation(self.package_names, self.observed)
        has_work = self.machine.is_owner and (self.observed.needs_changes["packages"] or tasks.is_interrupted)
        return dataclasses.replace(tasks, is_needed=has_work and not self.is_halted)

    def describe_desired_instance_state(self) -> UnrenderedInstance:
        values = {"settings": self.settings}
        conf = build_file_spec(
            self.conf_path, mode="0640", owner=self.flavor.name, template=CONF_TEMPLATE, vars=values, secret=True
        )
        return UnrenderedInstance(
            host=self.host,
            deployment_name=self.deployment_name,
            confirm=self.confirmations,
            unit=self.unit,
            conf=conf,
            conf_template=self.spec.conf_template,
            baseline_directives=self.spec.baseline,
            packaged_modules=self.spec.packaged_modules,
            files=self.files,
            kernel=self.kernel_settings if self.spec.tune_kernel and self.machine.is_owner else {},
            addresses=self.spec.bind,
            port=self.port,
            bus_port=next((node.bus_port for node in self.deployment.cluster_nodes if node.host == self.host), 0),
            password=self.spec.password,
            certificate=self.certificate,
            users=self.users,
            source=self.external_primary,
            default_user=self.spec.default_user,
            remove_users=users.list_users_to_remove(self.spec) + proxies.list_users_to_reset(self.variables),
            deployment=self.deployment.for_module(self.node.endpoint) if self.mode.linked else None,
            sentinel_passwords=self.sentinel_passwords,
        )

    def build_connection_args(self) -> Server:
        return Server(
            conf=self.conf_path,
            addresses=self.spec.bind,
            port=self.port,
            deployment=self.deployment.for_module() if self.mode.linked else None,
            cluster=build_cluster_spec(self.deployment) if self.mode.has_slots else None,
            is_linked=self.mode.linked,
            is_cluster=self.mode.has_slots,
            is_leader=self.is_leader,
            sentinel_passwords=self.sentinel_passwords,
            replication_password=self.replication_password,
        )

    # Rollout

    @property
    def is_leader(self) -> bool:
        """Whether this host runs the once-per-deployment tasks. The deployment's first host still in the play does."""
        playing = self["ansible_play_hosts"]
        return self.host == next((host for host in self.deployment.instance_hosts if host in playing), None)

    @property
    def is_halted(self) -> bool:
        """Whether a host of this deployment has failed in this run. The remaining hosts must then stay unchanged."""
        return self.deployment_name in self.select_deployments(self.failed_hosts)

    @property
    def has_failed_start(self) -> bool:
        """Whether a member of the deployment has failed to start or restart in this run."""
        return self.deployment_name in self.select_deployments(
            host
            for host in self.failed_hosts
            for register in (Register.REDIS_CONFIGURED, Register.REDIS_RESTARTED)
            if (outcome := self.results.get_even_if_failed(register, Outcome, host)) and outcome.start_failed
        )

    @property
    def hosts_pending_restart(self) -> list[str]:
        return [host for host, outcome in self.configured.items() if outcome.pending]

    def plan_reconfiguration_and_restart(self) -> Rollout:
        is_active, pending = not self.is_halted, self.hosts_pending_restart
        # Another instance on the machine may have changed the packages since this one was observed.
        missing = packages.list_packages_to_install(self.package_names, self.observed.facts.packages, self.spec.version)
        differs = self.report.differs or bool(missing) or self.deployment_name in self.selected.moved_primaries
        own = self.configured.get(self.host, Outcome())
        # After an interrupted run, the replicas may be synchronizing although this run has changed nothing.
        awaits_replicas = self.deployment_name in self.select_deployments(
            host for host, outcome in self.configured.items() if outcome.awaits_replicas
        )
        has_changes = awaits_replicas or self.deployment_name in {*self.changed_deployments, *self.selected.clusters}
        if (
            self["ansible_check_mode"]
            and not self.mode.has_slots
            and self.flavor.server not in self.observed.facts.packages
        ):
            has_changes = False  # No server exists that could be waited for.
        has_restarts = (self.has_rolling_restart_policy or self.has_failed_start) and bool(pending)
        settles = (has_restarts or has_changes) if self.mode.linked else has_restarts and self.host in pending
        may_synchronize = self.mode.replicated and own.role != "primary" and not self["ansible_check_mode"]
        restricts_bus = is_active and self.mode.has_slots
        return Rollout(
            configures=is_active and differs,
            is_halted=not is_active,
            needs_more_tasks=settles or restricts_bus,
            restricts_bus=restricts_bus,
            settles=settles,
            forms_cluster=is_active and self.mode.has_slots and self.is_leader,
            # The failed member may be the primary, and a timeout would prevent the revert in tasks/rolling_restart.yml.
            waits_for_sync=is_active
            and may_synchronize
            and (awaits_replicas or (own.changed and not own.is_synchronized)),
            raises_min_replicas=is_active and own.awaits_replicas,
            # An instance whose restart is postponed may still listen on its previous address.
            verified_hosts=[
                host
                for host in self["ansible_play_hosts"]
                if host in self.selected.instances and (self.has_rolling_restart_policy or host not in pending)
            ],
        )

    def plan_rolling_restart(self) -> RollingRestart:
        if self.variables.get("__redis_forces_restart"):
            members = self.deployments[self["cistern_target"]].instance_hosts
            hosts = pending = [host for host in members if host in self["ansible_play_hosts_all"]]
        else:
            pending = self.hosts_pending_restart
            hosts = pending if self.has_rolling_restart_policy else []
        restarting = {name: {*each.instances}.intersection(hosts) for name, each in self.check.members.items()}
        own = set() if self.is_halted else restarting[self.deployment_name]
        queue = sorted(own, key=lambda host: (self._is_primary(host), host))
        return RollingRestart(
            batches=list(range(max(map(len, restarting.values())))),
            batch=queue.index(self.host) if self.host in queue else -1,
            hosts=hosts,
            reverts=self.host in pending and self.has_failed_start,
            balances_cluster=bool(queue) and self.mode.has_slots and self.is_leader,
        )

    def _is_primary(self, host: str) -> bool:
        """Whether a host's instance is a primary. An unknown role counts as primary, so that the host restarts last."""
        results = (
            self.results.get(Register.REDIS_CONFIGURED, ConfigResult, host),
            self.results.get(Register.REDIS_OBSERVED, InstanceReport, host, "instance"),
        )
        return next((each.role for each in results if each and each.role), "primary") == "primary"
