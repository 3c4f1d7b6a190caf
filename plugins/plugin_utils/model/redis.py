"""The parts of the desired state that the Redis role's tasks read. roles/redis/vars/main/specs.yml describes each."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field, replace
from typing import TYPE_CHECKING, TypeVar

from ansible.errors import AnsibleError

from ...module_utils.host.endpoint import convert_to_connect_address, is_loopback
from ...module_utils.host.files import File
from ...module_utils.host.findings import Finding
from ...module_utils.redis import acl, topology
from ...module_utils.redis.backups import Baseline
from ...module_utils.redis.inspection.spec import RedisObservation
from ...module_utils.redis.promotion.spec import Monitor
from ...module_utils.redis.rotation.spec import RotationResult
from ...module_utils.redis.sentinel.results import SentinelResult
from ...module_utils.redis.source_spec import Source
from ...module_utils.units.spec import UnitsSpec
from ..app_env.delivery import check_env_files_are_deployed
from ..common.hostvars import HostVariables
from ..common.locking import LockHost, list_lock_hosts
from ..common.results import Register
from ..redis import settings, spec, upgrade
from ..redis.target_checks import find_target_deployment
from . import firewall
from .redis_backup import Backup
from .redis_host import Outcome, RedisHost
from .redis_instance import RedisInstance
from .redis_sentinel import Sentinel

if TYPE_CHECKING:
    from .redis_bus import Bus

M = TypeVar("M", bound=RedisHost)


@dataclass(frozen=True)
class Preparation:
    """The conditions of tasks/prepare.yml on one host."""

    is_needed: bool
    applies_firewall: bool
    # Whether the host installs its packages before these tasks, because none of them must precede the installation.
    can_install_first: bool = False
    # Whether the inspection skipped the certificate because redis_tls is off, although this run still uses TLS.
    inspects_certificate: bool = False
    # [inventory host, path] of the private keys that redis_rotate_certificates replaces.
    rotated_keys: list[list[str]] = field(default_factory=list)


@dataclass(frozen=True)
class Reach:
    """The hosts that operations/reach.yml contacts, and the reason why the operation cannot continue, or ""."""

    hosts: list[str]
    error: str


@dataclass(frozen=True)
class Switchover:
    """The host that runs a switchover, and the passwords that it needs."""

    host: str
    password: str
    sentinel_passwords: list[str]


@dataclass(frozen=True)
class Promotion:
    """Options of the module redis_promote."""

    deployment: topology.Deployment
    source: Source | None
    last_backup: Baseline | None
    monitor: Monitor | None
    is_local: bool


@dataclass(frozen=True)
class InstanceRemoval:
    """Options of the module redis_remove."""

    unit: str
    conf: str
    delete_conf: bool
    files: list[str]
    deployment: topology.Deployment | None
    leaving: list[topology.Node]
    sentinel_passwords: list[str]


@dataclass(frozen=True)
class SentinelRemoval:
    """Options of the module redis_remove."""

    unit: str
    conf: str
    delete_conf: bool
    files: list[str]
    monitors: list[str]


@dataclass(frozen=True)
class RemovalTasks:
    """The options and conditions of operations/remove.yml on one host. A component is None unless the host loses it."""

    changes_cluster: bool
    verifies: bool
    has_failed: bool
    instance: InstanceRemoval | None = None
    backup: UnitsSpec | None = None
    bus: UnitsSpec | None = None
    # Whether this host stays, and must stop admitting the removed nodes to its Cluster bus.
    restricts_bus: bool = False
    sentinel: SentinelRemoval | None = None
    start_guard_files: list[File] = field(default_factory=list)
    # The removed instances on unreachable hosts, if this host checks them for its deployment.
    lost: list[topology.Node] = field(default_factory=list)


@dataclass(frozen=True)
class RotationProgress:
    has_changes: bool
    affects_clients: bool
    rotates_sentinels: bool
    # Whether the operator has set redis_rotate_grace_seconds.
    is_timed: bool
    unreached_applications: list[str]
    has_restarted_applications: bool


def _load_bus(variables: HostVariables) -> Bus:
    from .redis_bus import Bus  # Only a cluster needs it.

    return Bus(variables)


def build_host_inspection_options(variables: HostVariables) -> dict[str, object]:
    """Return the request with which the action observe inspects a host's instance, backup jobs and Sentinel."""
    instance, sentinel = Backup(variables), Sentinel(variables)
    if instance.host not in instance.groups["redis"] and instance.host not in instance.groups["redis_sentinel"]:
        problem = f"{instance.host} runs the Redis role, but the Redis group contains only other hosts"
        remedy = "Add it to that group, or name another group in cistern_groups."
        raise AnsibleError(str(Finding("REDIS_HOST_NOT_IN_GROUP", problem, remedy)))
    if not instance.has_instance and not instance.has_sentinel:
        return {}
    request: dict[str, object] = {
        "files": instance.files_to_inspect,
        "claims": instance.check.claims.get(instance.host),
    }
    requirements: dict[str, object] = {}
    if instance.manages_sentinel:
        request |= {"packages": sentinel.package_names, "sentinel": sentinel.describe_desired_sentinel_state()}
        requirements["sentinel"] = sentinel.describe_required_packages(sentinel.package_names)
    if instance.manages_instance:
        request |= {"packages": instance.package_names, "instance": instance.describe_desired_instance_state()}
        requirements |= dict.fromkeys(
            ("packages", "instance"), instance.describe_required_packages(instance.package_names)
        )
        if instance.mode.has_slots:
            request["bus"], requirements["bus"] = _load_bus(variables).describe_declared_rules(), {}
        if instance.is_backed_up:
            request["backup"], requirements["backup"] = instance.describe_systemd_units(), {}
            request["backup_probe"] = instance.describe_probe()
            request["backup_directory"] = instance.describe_directory()
        else:
            requirements["backup_left"] = {"unit": instance.job_unit}
    return {**request, "needs_changes": requirements}


def build_firewall_inspection_options(variables: HostVariables) -> object:
    """Return the request for inspecting this host's firewall, which is empty unless this play manages the firewall."""
    return {} if "__cistern_in_site" in variables else firewall.SPECS["observation"](variables)


def build_sentinel_inspection_options(variables: HostVariables) -> dict[str, object]:
    sentinel = Sentinel(variables)
    options = {"packages": sentinel.package_names, "files": sentinel.files_to_inspect}
    return {**options, "sentinel": sentinel.describe_desired_sentinel_state()}


def list_required_deployment_locks(variables: HostVariables) -> list[LockHost]:
    """Return the hosts that can store the locks of the deployments that this run changes.

    If __redis_lock_targets is set, it selects the deployments, by deployment name or by host name.
    """
    host = RedisHost(variables)
    targets = {*map(str, variables.get("__redis_lock_targets", host.selected.active))}
    locked = {
        name: [member for member in each.instances if not host.is_unreachable(member)]
        for name, each in host.check.members.items()
        if not targets.isdisjoint([name, *each.instances, *each.sentinels])
    }
    return list_lock_hosts("redis", locked)


def describe_reach(variables: HostVariables) -> Reach:
    """Return the hosts that an operation uses. After the attempt, also check that enough of them respond.

    The deployments are those in __redis_targets, or else in cistern_target.
    """
    model, requires_all = RedisHost(variables), variables.get("__redis_requires_all_hosts", False)
    given = variables.get("__redis_targets") or str(variables.get("cistern_target", "")).split(",")
    names = {name.strip() for name in given}
    targets = {
        name: each for name, each in model.check.members.items() if not names.isdisjoint([name, *each.instances])
    }
    hosts = [host for each in targets.values() for host in (*each.instances, *each.sentinels)]
    # After a removal, a Sentinel may belong to another host of its machine.
    hosts = list(dict.fromkeys([*hosts, *(model.check.scope.sentinels if model.check.scope else ())]))
    down = [host for host in hosts if model.results.is_unreachable(Register.REDIS_REACHED, host)]
    if requires_all and down:
        return Reach(hosts, str(_refuse_unreachable(down, "this operation must change all servers together")))
    playing = {*variables["ansible_play_hosts_all"]}
    for name, each in targets.items():
        if (members := [host for host in each.instances if host in playing]) and {*members} <= {*down}:
            error = _refuse_unreachable(members, f"{name} has no other instance in this run")
            if name in model.check.leaving.deployments:
                remedy = (
                    "Start the machines. If they are lost, delete them from the inventory and run cistern.core.site."
                )
                error = replace(error, remedy=remedy)
            return Reach(hosts, str(error))
    return Reach(hosts, "")


def _refuse_unreachable(hosts: list[str], reason: str) -> Finding:
    return Finding(
        "HOST_UNREACHABLE",
        f"cannot connect over SSH, and {reason}. Nothing was changed",
        "Start the machine, or replace it as described in docs/recovery/replace-machine.md, and rerun.",
        ", ".join(hosts),
    )


def plan_preparation(variables: HostVariables) -> Preparation:
    instance = RedisInstance(variables)
    checks_proxies = bool(variables.get("ansible_limit") and instance.check.proxied)
    applies_firewall = any(instance.observed.needs_changes.get(part) for part in ("firewall", "firewall_left"))
    keys = _list_rotated_keys(instance) if instance.spec.rotate_certificates else []
    if instance.host not in instance.selected.instances:
        return Preparation(checks_proxies or applies_firewall or bool(keys), applies_firewall, rotated_keys=keys)
    apt = instance.plan_instance_packages()
    precedes_installation = (
        checks_proxies or applies_firewall or bool(instance.plan.upgrades) or (apt.is_needed and apt.changes_repository)
    )
    inspects_certificate = instance.has_tls and not instance.check.deployments[instance.deployment_name].has_tls
    follows_installation = inspects_certificate or (
        (apt.is_needed and apt.needs_more_tasks)
        or instance.host in instance.selected.moved_primaries.values()
        or instance.plan_instance_certificates().is_needed
    )
    return Preparation(
        is_needed=precedes_installation or follows_installation or bool(keys),
        applies_firewall=applies_firewall,
        can_install_first=apt.is_needed and not precedes_installation,
        inspects_certificate=inspects_certificate,
        rotated_keys=keys,
    )


def _list_rotated_keys(instance: RedisInstance) -> list[list[str]]:
    """The first instance of the deployment in this run also lists the keys of the proxies."""
    host, selected, name = instance.host, instance.selected, instance.spec.rotate_certificates
    keys = []
    for model, hosts in ((instance, selected.instances), (Sentinel(instance.variables), selected.sentinels)):
        if host in hosts and (tls := model.certificate) and tls.rotate:
            keys += [] if tls.issued else [[host, tls.key]]
            # The first instance of a machine issues the client certificate, which its other servers share.
            if tls.client and (instance.machine.is_first if model is instance else host not in selected.instances):
                keys.append([host, tls.client.key])
    members = [each for each in instance.deployments[name].instance_hosts if each in selected.instances]
    if name in instance.check.proxied and members[:1] == [host]:
        from .proxy import list_client_keys  # Few runs need it.

        keys += list_client_keys(instance.variables, name)
    return keys


def needs_verification(variables: HostVariables) -> bool:
    """Whether any task of tasks/verify.yml may apply to this host. redis_config checks a standalone instance itself."""
    host = RedisHost(variables)
    if host.check.proxied and not variables.get("__cistern_updates_proxies") and host.host in host.selected.reached:
        return True
    configured = host.results.get(Register.REDIS_CONFIGURED, Outcome) or Outcome()
    checks_health = host.host in host.selected.verify and not configured.available
    return checks_health or (host.host in host.selected.active and bool(host.plan.upgrades))


def describe_switchover(variables: HostVariables) -> Switchover:
    """This function does not validate the request. The redis_switchover action plugin does."""
    host = RedisHost(variables)
    deployment = find_target_deployment(str(variables.get("cistern_target", "")), host.deployments)
    if not deployment:
        return Switchover(host.host, "", [])
    candidate = variables.get("redis_switchover_to")
    reachable = [name for name in deployment.instance_hosts if not host.is_unreachable(name)]
    # This host also checks the health afterwards, which it cannot do from outside the play.
    choices = [name for name in reachable if name in variables["ansible_play_hosts"]] or reachable
    name = str(candidate) if candidate in choices else choices[0]
    return Switchover(name, spec.Instance(host.inventory[name]).password, host.get_sentinel_passwords(deployment))


def describe_promotion(variables: HostVariables) -> Promotion:
    model = RedisInstance(variables)
    deployment = model.deployment.for_module()
    if not model.mode.linked:
        local = topology.Node(host=model.host, address=convert_to_connect_address(model.spec.bind[0]), port=model.port)
        deployment = replace(deployment, nodes=[local])
    monitor = None
    if deployment.sentinels:
        wanted = settings.describe_monitor(model.deployment, model.spec)
        monitor = Monitor(
            quorum=wanted.quorum,
            settings=wanted.settings,
            auth_pass=wanted.auth_pass,
            sentinel_passwords=model.get_sentinel_passwords(model.deployment),
        )
    is_local = all(is_loopback(each.removeprefix("-")) for each in model.spec.bind)
    return Promotion(
        deployment=deployment,
        source=model.external_primary,
        last_backup=Backup(variables).find_last_intact_backup(),
        monitor=monitor,
        is_local=is_local,
    )


def has_failed_upgrade(variables: HostVariables) -> bool:
    """Whether this run upgrades the deployment of this host's instance, and another of its hosts has failed."""
    instance = RedisInstance(variables)
    return instance.has_instance and instance.deployment_name in instance.plan.upgrades and instance.is_halted


def describe_upgrade_progress(variables: HostVariables) -> str:
    """Return the versions that this host's deployment runs, and whether its upgrade can be rolled back."""
    instance = RedisInstance(variables)
    name, results = instance.deployment_name, instance.results
    hosts = instance.check.members[name].instances
    # A failed host may have restarted since it was inspected.
    current = {*variables["ansible_play_hosts_all"]}.intersection(hosts) - {*instance.failed_hosts}
    observed = {host: results.get(Register.REDIS_OBSERVED, RedisObservation, host) for host in current}
    return upgrade.describe_progress_and_rollback(instance.plan.upgrades[name], hosts, observed)


def plan_removal(variables: HostVariables) -> RemovalTasks:
    instance = Backup(variables)
    leaving = instance.check.leaving
    is_leaving = instance.host in leaving.instances
    stays = instance.has_instance and any(
        each.deployment == instance.deployment_name for each in leaving.instances.values()
    )
    has_failed = not leaving.instances.keys().isdisjoint(instance.failed_hosts)
    return RemovalTasks(
        changes_cluster=instance.has_instance and bool(instance.deployment.leaving) and instance.is_leader,
        # An instance that refused to stop is still a member, but the health check would not include it.
        verifies=stays and instance.is_leader and not has_failed,
        has_failed=has_failed,
        instance=_describe_instance_removal(instance) if is_leaving else None,
        backup=instance.describe_systemd_units(is_removed=True) if is_leaving and instance.is_backed_up else None,
        bus=_load_bus(variables).describe_removal() if is_leaving and instance.mode.has_slots else None,
        restricts_bus=stays and bool(instance.deployment.bus_sources),
        sentinel=_describe_sentinel_removal(Sentinel(variables)) if instance.host in leaving.sentinels else None,
        start_guard_files=[instance.start_guard_file] if stays and instance.deployment.traits.linked else [],
        lost=[
            topology.Node(each.host, each.address, each.port, each.other)
            for each in leaving.instances.values()
            if stays and instance.mode.linked and instance.is_leader
            if each.deployment == instance.deployment_name and instance.is_unreachable(each.host)
        ],
    )


def _describe_instance_removal(model: RedisInstance) -> InstanceRemoval:
    instance, node = model.spec, model.check.leaving.instances[model.host]
    remaining = model.deployments.get(instance.deployment)
    return InstanceRemoval(
        unit=instance.unit,
        conf=instance.conf_path,
        delete_conf=instance.remove_data and not remaining,
        files=[file.path for file in model.list_service_files()],
        deployment=remaining.for_module(node.endpoint) if remaining and instance.mode.linked else None,
        leaving=[topology.Node(each.host, each.address, each.port, each.other) for each in remaining.leaving]
        if remaining
        else [],
        sentinel_passwords=model.get_sentinel_passwords(remaining) if remaining else [],
    )


def _describe_sentinel_removal(model: Sentinel) -> SentinelRemoval:
    sentinel, leaving = model.spec, model.check.leaving
    monitors = [
        *(each.monitor for each in model.deployments.values()),
        *(each.monitor for each in leaving.instances.values()),
    ]
    is_uninstalled = any(model.host in hosts for hosts in leaving.deployments.values())
    # An uninstall removes these files later, unless another server on the machine needs them.
    keeps_shared = is_uninstalled or model.select_hosts_on_machine(model.check.instances)
    shared = model.upgrade_exclusion_files if keeps_shared else []
    return SentinelRemoval(
        unit=sentinel.unit,
        conf=sentinel.conf_path,
        delete_conf=sentinel.remove_data and is_uninstalled,
        files=[file.path for file in model.service_files if file not in shared],
        monitors=list(dict.fromkeys(monitors)),
    )


def describe_password_rotation_progress(variables: HostVariables) -> RotationProgress:
    """Return the progress of a password rotation, from the results of all hosts."""
    host = RedisHost(variables)
    instances = host.results.collect(Register.REDIS_ROTATED, RotationResult).values()
    # The users that still accept a password that the inventory no longer has
    users = [user for result in instances for user in result.users_with_old_password]
    sentinels = host.results.collect(Register.SENTINEL_ROTATED, SentinelResult).values()
    has_sentinels = any(result.has_old_password for result in sentinels)
    has_admin = any(result.has_old_admin_password for result in sentinels)
    applications = check_env_files_are_deployed(host.inventory, filter(host.check.covers, host.check.members))
    return RotationProgress(
        has_changes=bool(users) or has_sentinels or has_admin or any(result.changed for result in instances),
        affects_clients=has_sentinels or any(not user.startswith(acl.PREFIX) for user in users),
        rotates_sentinels=has_sentinels,
        is_timed=variables.get("redis_rotate_grace_seconds") not in (None, ""),
        unreached_applications=applications.missing,
        has_restarted_applications=applications.restarted,
    )


def _bind(model: Callable[[HostVariables], M], method: Callable[[M], object]) -> Callable[[HostVariables], object]:
    return lambda variables: method(model(variables))


SPECS: dict[str, Callable[[HostVariables], object]] = {
    "observation": build_host_inspection_options,
    "firewall_observation": build_firewall_inspection_options,
    "password": lambda variables: spec.Instance(variables).password,
    "reach": describe_reach,
    "locks": list_required_deployment_locks,
    "server": _bind(RedisInstance, RedisInstance.build_connection_args),
    "instance": _bind(RedisInstance, RedisInstance.describe_desired_instance_state),
    "preparation": plan_preparation,
    "needs_verification": needs_verification,
    "packages": _bind(RedisInstance, RedisInstance.plan_instance_packages),
    "certificates": _bind(RedisInstance, RedisInstance.plan_instance_certificates),
    "rollout": _bind(RedisInstance, RedisInstance.plan_reconfiguration_and_restart),
    "bus": lambda variables: _load_bus(variables).describe_rules(),
    "restart": _bind(RedisInstance, RedisInstance.plan_rolling_restart),
    "sentinel": _bind(Sentinel, Sentinel.describe_desired_sentinel_state),
    "sentinel_observation": build_sentinel_inspection_options,
    "sentinel_packages": _bind(Sentinel, Sentinel.plan_sentinel_packages),
    "sentinel_certificates": _bind(Sentinel, Sentinel.plan_sentinel_certificates),
    "sentinel_rollout": _bind(Sentinel, Sentinel.plan_reconfiguration_and_restart),
    "backup": _bind(Backup, Backup.build_backup_task_options),
    "backup_units": _bind(Backup, Backup.describe_units_to_install),
    "backup_probe": _bind(Backup, Backup.describe_probe),
    "backup_errors": _bind(Backup, Backup.validate_backup_request),
    "backup_targets": _bind(Backup, Backup.select_deployments_to_back_up),
    "backup_listing": _bind(Backup, Backup.format_backup_list),
    "restore": _bind(Backup, Backup.build_restore_task_options),
    "restore_errors": _bind(Backup, Backup.validate_restore_request),
    "restore_test_errors": _bind(Backup, Backup.validate_restore_test_request),
    "switchover": describe_switchover,
    "promotion": describe_promotion,
    "upgrade_failed": has_failed_upgrade,
    "upgrade_progress": describe_upgrade_progress,
    "removal": plan_removal,
    "rotation": describe_password_rotation_progress,
}
