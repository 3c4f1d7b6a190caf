"""The options of the doctor's probe for one host, and the input of its checks for all hosts of the play."""

from __future__ import annotations

import functools
from dataclasses import dataclass, field, replace

from ansible.errors import AnsibleError

from ...module_utils.citus.patroni.api import Api
from ...module_utils.citus.spec import Node
from ...module_utils.doctor.observe import ProbeResult
from ...module_utils.doctor.proxies import ProxySpec
from ...module_utils.doctor.spec import (
    Access,
    CitusServer,
    EnvFile,
    EtcdServer,
    Listener,
    Patroni,
    ProbeSpec,
    RedisServer,
    Repository,
    Server,
)
from ...module_utils.host.certificate import Certificate
from ...module_utils.host.endpoint import convert_to_connect_address
from ...module_utils.host.findings import Finding
from ...module_utils.redis import tls
from ...module_utils.redis.proxy import USER as PROXY_USER
from ..app_env import dotenv, env_file
from ..app_env.spec import InvalidVariables, Services
from ..cache import acl_rules
from ..citus import spec
from ..common.results import Register
from ..doctor.diagnosis import ClockOffset, Diagnosis, HostEvidence, HostServices, list_connect_addresses, select_port
from ..doctor.permissions import derive_access
from ..doctor.variables import Limits
from ..redis import certificates, proxies, users
from ..redis.spec import Instance, Sentinel
from . import etcd
from .app_env import Client
from .citus_backup import BackupModel
from .citus_cluster import ClusterModel
from .citus_proxy import CitusProxy
from .redis_backup import Backup
from .redis_proxy import RedisProxy

SERVING = ("redis", "redis_sentinel", "citus", "citus_etcd", "app")


@dataclass(frozen=True)
class _Validation:
    """The part of the results of redis_check and citus_check that the option `diagnosing` adds."""

    tolerated: list[Finding] = field(default_factory=list)


class Doctor(Client):
    def describe_probe(self) -> ProbeSpec:
        """Return the options of doctor_probe for this host. Raises AnsibleError if app_env_path cannot be evaluated."""
        services = self.read_services(self.host)
        directories = [services.redis.data_dir, services.redis.flavor.log_directory] if services.redis else []
        directories += [services.citus.data_dir] if services.citus else []
        has_archive = services.citus and services.citus.backup
        return ProbeSpec(
            directories=list(dict.fromkeys(directories or ["/"])),
            redis=self._describe_instance(services.redis) if services.redis else None,
            sentinel=self._describe_sentinel(services.sentinel) if services.sentinel else None,
            app=self._describe_env_file() if self.host in self.groups["app"] else None,
            citus=self._describe_citus_node(services.citus) if services.citus else None,
            etcd=self._describe_etcd_member(),
            proxy=self._describe_proxies() if self.host in self.groups["app"] else None,
            listeners=self._describe_listeners() if self.host in self.groups["app"] else [],
            redis_repository=Backup(self.variables).describe_directory() if services.redis else None,
            citus_repository=BackupModel(ClusterModel(self.variables)).describe_directory() if has_archive else None,
            backup_timers=self._list_backup_timers(services),
        )

    def _list_backup_timers(self, services: HostServices) -> dict[str, str]:
        """Return {unit: schedule} of the timers that the roles install on this host."""
        jobs = {}
        if services.redis and (backup := services.redis.backup):
            jobs[Backup(self.variables).job_unit] = {"take": backup.schedule, "verify": backup.verify}
        if (node := services.citus) and node.backup and node.is_present:
            jobs[node.backup_unit] = BackupModel(ClusterModel(self.variables)).list_schedules(node.backup)
        return {f"{unit}@{name}.timer": when for unit, each in jobs.items() for name, when in each.items() if when}

    def build_diagnosis(self, inventory_options: str, limits: Limits) -> Diagnosis:
        hosts = self["ansible_play_hosts_all"]
        checks = [self.results.get(each, _Validation) for each in (Register.REDIS_CHECK, Register.CITUS_CHECK)]
        return Diagnosis(
            inventory=inventory_options,
            limits=limits,
            hosts={host: self.read_services(host) for host in hosts},
            evidence={host: self._read_evidence(host) for host in hosts},
            deployments=self.deployments,
            cluster=self.cluster,
            controller_errors=list(dict.fromkeys(error for each in checks if each for error in each.tolerated)),
        )

    def has_timed_out(self) -> bool:
        return self._read_result(Register.DOCTOR_PROBE, self.host).has_timed_out

    def read_services(self, host: str) -> HostServices:
        variables = self.inventory[host]
        return HostServices(
            machine=self.inventory.get_ssh_address_and_port(host),
            redis=Instance(variables) if host in self._instances else None,
            sentinel=Sentinel(variables) if host in self.redis_check.sentinels else None,
            citus=spec.read_node(variables) if host in self.groups["citus"] else None,
            env_path=variables.get_valid("app_env_path", {"type": "str"}) if host in self.groups["app"] else "",
            application=self._find_application_deployment(host) if host in self.groups["app"] else "",
            proxied=self._list_proxied_deployments(host) if host in self.groups["app"] else [],
            only_monitors=host in self.groups["monitoring"] and not any(host in self.groups[name] for name in SERVING),
        )

    def _find_application_deployment(self, host: str) -> str:
        name = self.inventory[host].get_valid("app_env_deployment", {"type": "str"})
        name = name or (next(iter(self.deployments)) if len(self.deployments) == 1 else "")
        return name if name in self.deployments else ""

    def _list_proxied_deployments(self, host: str) -> list[str]:
        proxied = [each.deployment for each in proxies.read_proxy(self.inventory[host]).listeners]
        return [name for name in self.deployments if name in proxied]

    def _describe_application_login(self) -> tuple[Access, str]:
        """Return the probe for the application's Redis user, and its password. It is "" if there is no such user."""
        if not (name := self._find_application_deployment(self.host)):
            return Access(), ""
        instance = Instance(self.inventory[self.deployments[name].nodes[0].host])
        if (username := self.variables.get_valid("app_env_redis_user", {"type": "str"}) or "default") == "default":
            return Access(), instance.password if instance.default_user else ""
        for user in instance.present_users:
            if user.name == username:
                families = self.inventory[instance.name]["cache_families"] if user.cache else {}
                cache = acl_rules.build_application_rules(families, instance.mode.has_slots)
                rules = users.build_rules(user, instance.mode, users.CURRENT_SERIES, cache)
                return derive_access(username, rules), user.password
        return Access(username, reads=False, writes=False), ""

    def _describe_listeners(self) -> list[Listener]:
        """A host receives only the passwords of its application and its proxy. The proxy's user can only log in."""
        proxy, listeners = proxies.read_proxy(self.variables), []
        for each in proxy.listeners:
            if not (deployment := self.deployments.get(each.deployment)):
                continue
            access, password = self._describe_application_login()
            if not password or each.deployment != self._find_application_deployment(self.host):
                access = Access(PROXY_USER, reads=False, writes=False)
                password = proxies.derive_password(Instance(self.inventory[deployment.nodes[0].host]))
            endpoint = f"{convert_to_connect_address(proxy.bind)} {each.port}"
            listeners.append(Listener(each.deployment, endpoint, password, access))
        return listeners

    @functools.cached_property
    def _instances(self) -> set[str]:
        return set(self.groups["redis"])

    def _read_evidence(self, host: str) -> HostEvidence:
        evidence = self._read_result(Register.DOCTOR_PROBE, host)
        if not evidence.has_timed_out:
            return evidence
        probed = self._read_result(Register.DOCTOR_CLIENT_PROBE, host)
        return replace(evidence, app=probed.app, proxy=probed.proxy, listeners=probed.listeners, probes=probed.probes)

    def _read_result(self, register: Register, host: str) -> HostEvidence:
        try:
            result = self.results.get(register, ProbeResult, host)
        except AnsibleError as error:
            return HostEvidence(state="failed", error=error.message[:300])
        if result and result.refusal:
            return HostEvidence(state="refused", refusal=result.refusal)
        if result and result.evidence:
            clock = ClockOffset(least=result.ended - result.received, most=result.began - result.sent)
            return HostEvidence(**vars(result.evidence), clock=clock)
        status = self.results.get_status(register, host)
        message = str(status and status.msg or "").strip().removeprefix("Task failed: ") or "the host was not probed"
        return HostEvidence(
            state="unreachable" if status and status.unreachable else "failed", error=message.splitlines()[0][:300]
        )

    def _describe_instance(self, instance: Instance) -> RedisServer:
        deployment = self.deployments[instance.deployment]
        certificate = f"{tls.DIRECTORY}/{deployment.name}/{instance.service_name}.crt"
        source = None
        if instance.external_primary:
            from ..redis import following  # Few inventories need it.

            source = following.describe_source(instance, instance.external_primary, deployment.has_tls)
        return RedisServer(
            unit=instance.unit,
            log=instance.log_file,
            addresses=list_connect_addresses(instance.bind),
            port=select_port(instance, deployment),
            conf=instance.conf_path,
            password=instance.password,
            host=instance.name,
            directory=instance.data_dir,
            certificates=[certificate, certificates.get_ca_path(deployment.name)] if deployment.has_tls else [],
            source=source,
            backup_state_dir=instance.backup_state_dir if instance.backup else "",
            module_lines=instance.module_lines,
            deployment=deployment.for_module() if deployment.traits.linked else None,
            sentinel_passwords=users.list_sentinel_passwords(self.inventory, deployment, self.deployments.values()),
        )

    def _describe_sentinel(self, sentinel: Sentinel) -> Server:
        # A Sentinel's deployments have the same TLS level.
        monitored = [self.deployments[name] for name in self.redis_check.sentinels[sentinel.name].deployments]
        return Server(
            unit=sentinel.unit,
            log=sentinel.log_file,
            addresses=list_connect_addresses(sentinel.bind),
            port=select_port(sentinel, monitored[0]),
            conf=sentinel.conf_path,
            password=sentinel.password,
            certificates=[f"{tls.DIRECTORY}/{each.name}/sentinel.crt" for each in monitored if each.has_tls][:1],
        )

    def _describe_proxies(self) -> ProxySpec | None:
        deployments = RedisProxy(self.variables).describe_health_check().deployments
        coordinators = CitusProxy(self.variables).describe_health_check().coordinators
        return ProxySpec(deployments=deployments, coordinators=coordinators) if deployments or coordinators else None

    def _describe_env_file(self) -> EnvFile:
        """Return the connection settings of the .env file, or only its path if the host's variables are invalid."""
        try:
            file = env_file.build_env_file(self.variables, Services(self.deployments, self.cluster))
        except (InvalidVariables, AnsibleError):
            return EnvFile(self["app_env_path"], {}, {})
        names = [*env_file.COMPUTED, *file.database_keys]
        managed = [name for name in names if name in file.generated and name in file.values]
        values = {name: dotenv.format_value(file.values[name]) for name in managed}
        return EnvFile(
            path=file.settings.path,
            values={name: value for name, value in values.items() if name not in file.logins},
            secrets={name: value for name, value in values.items() if name in file.logins},
            ignored=[name for name in names if name not in managed],
            omitted=file.omitted,
            database_variable=next((name for name in file.database_keys if name in managed), ""),
            access=self._describe_application_login()[0],
        )

    def _describe_citus_node(self, node: spec.Node) -> CitusServer:
        patroni = None
        if node.patroni:
            api = Api(node.address, node.patroni.port, spec.CA_FILE, spec.CERTIFICATE_FILE, spec.KEY_FILE)
            patroni = Patroni(api, node.patroni.settings.synchronous_mode)
        return CitusServer(
            unit=node.unit,
            log=node.log_file,
            addresses=list_connect_addresses(node.bind),
            port=node.port,
            certificates=[spec.CERTIFICATE_FILE, spec.CA_FILE],
            database=node.database,
            data_dir=node.data_dir,
            config_dir=node.config_dir,
            packages=node.server_packages,
            patroni=patroni,
            nodes=self._list_nodes_to_check(node),
            memberships=node.memberships,
            repository=Repository(node.pgbackrest_config_file, node.format_stanza_name(node)) if node.backup else None,
        )

    def _list_nodes_to_check(self, node: spec.Node) -> list[Node]:
        """Return all nodes if this one checks the cluster: the coordinator or, with --limit, the first worker.

        With high availability, all members of that group check, because any of them may be the primary.
        """
        nodes, play = self.cluster.nodes if self.cluster else [], set(self["ansible_play_hosts_all"])
        first = next((each for each in nodes if each.is_present and each.host in play), None)
        is_selected = first and (first.group == node.group if node.has_ha else first.host == node.host)
        return [Node(each.host, each.address, each.port) for each in nodes] if is_selected else []

    def _describe_etcd_member(self) -> EtcdServer | None:
        members = self.cluster.etcd_members if self.cluster else []
        if all(each.name != self.host for each in members):
            return None
        certificate, key, ca = (f"{etcd.TLS_DIR}/{name}" for name in ("member.crt", "member.key", "ca.crt"))
        return EtcdServer([each.peer for each in members], Certificate(certificate, key, ca))


SPECS = {
    "services": lambda variables: Client(variables).detect_redis_and_citus_in_inventory(),
    "has_timed_out": lambda variables: Doctor(variables).has_timed_out(),
}
