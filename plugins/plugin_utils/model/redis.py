"""The parts of the desired state that the Redis role's tasks read. roles/redis/vars/main/specs.yml describes each."""

from ansible.errors import AnsibleError

from ..app_env.delivery import check_env_files_are_deployed
from ..common.locking import list_hosts_that_can_store_lock
from ..redis import upgrade
from . import firewall
from .redis_backup import Backup
from .redis_instance import RedisHost, RedisInstance
from .redis_sentinel import Sentinel

DEFAULT_GRACE_SECONDS = 300


def build_host_inspection_options(variables):
    """Return the observe action's options for inspecting a host's Redis instance, backup jobs and Sentinel."""
    instance, sentinel = Backup(variables), Sentinel(variables)
    if instance.host not in instance.groups["redis"] and instance.host not in instance.groups["redis_sentinel"]:
        raise AnsibleError(
            f"[REDIS_HOST_NOT_IN_GROUP] {instance.host} runs the Redis role, but the Redis group contains only other "
            "hosts. Add it to that group, or name another group in cistern_groups."
        )
    if not instance.has_instance and not instance.has_sentinel:
        return {}
    request = {
        "files": instance.files_to_inspect,
        "claims": instance.check["claims"].get(instance.host, {}),
        "needs_changes": {},
    }
    if instance.has_sentinel:
        request |= {"packages": sentinel.package_names, "sentinel": sentinel.describe_desired_sentinel_state()}
        request["needs_changes"]["sentinel"] = sentinel.describe_required_packages(sentinel.package_names)
    if instance.has_instance:
        requirements = instance.describe_required_packages(instance.package_names)
        request |= {"packages": instance.package_names, "instance": instance.describe_desired_instance_state()}
        request["needs_changes"] |= {"packages": requirements, "instance": requirements}
        if instance.is_backed_up:
            request["backup"], request["needs_changes"]["backup"] = instance.describe_systemd_units(), {}
        else:
            request["needs_changes"]["backup_left"] = {"unit": instance.job_unit}
    return request


def build_firewall_inspection_options(variables):
    """Return the options for inspecting this host's firewall, or {} if this play does not manage the firewall."""
    is_validated = "machines" in RedisHost(variables).get_registered_result("__firewall_check")
    return firewall.SPECS["observation"](variables) if is_validated and "__cistern_in_site" not in variables else {}


def build_sentinel_inspection_options(variables):
    sentinel = Sentinel(variables)
    options = {"packages": sentinel.package_names, "files": sentinel.files_to_inspect}
    return {**options, "sentinel": sentinel.describe_desired_sentinel_state()}


def list_required_deployment_locks(variables):
    """Return the locks to acquire for the Redis deployments that this run changes, as [{name, host}].

    The locks prevent concurrent playbook runs. If __redis_lock_targets is set, it selects the deployments, by
    deployment name or by host name.
    """
    host = RedisHost(variables)
    targets = variables["__redis_lock_targets"] if "__redis_lock_targets" in variables else host.selected["active"]
    return list_hosts_that_can_store_lock(host.check["members"], "redis", targets)


def describe_switchover(variables):
    """Return the host that runs a Redis switchover and the passwords it needs: {host, password, sentinel_passwords}.

    This function does not validate the request. The redis_failover action plugin does.
    """
    host = RedisHost(variables)
    deployment = host.deployments.get(variables.get("cistern_target", ""), {})
    members, candidate = [node["host"] for node in deployment.get("nodes", [])], variables.get("redis_failover_to")
    name = candidate if candidate in members else next(iter(members), host.host)
    password = host.inventory[name]["redis_password"]
    return {"host": name, "password": password, "sentinel_passwords": host.get_sentinel_passwords(deployment)}


def has_failed_upgrade(variables):
    """Whether this run upgrades the deployment of this host's instance, and another of its hosts has failed."""
    instance = RedisInstance(variables)
    return instance.has_instance and instance.deployment_name in instance.plan["upgrades"] and instance.is_halted


def describe_upgrade_progress(variables):
    """Return the versions that this host's deployment runs, and whether its upgrade can be rolled back."""
    instance = RedisInstance(variables)
    name, results = instance.deployment_name, instance.collect_registered_results("__redis_observed")
    # A failed host may have restarted since it was inspected.
    current = {host: result for host, result in results.items() if host not in instance.failed_hosts}
    hosts = instance.check["members"][name]["instances"]
    return upgrade.describe_progress_and_rollback(instance.plan["upgrades"][name], hosts, current)


def build_uninstall_options(variables):
    """Return the task conditions and module options for removing this host's Redis, backup jobs and Sentinel."""
    instance, sentinel = Backup(variables), Sentinel(variables)
    leaving, deployment = instance.check["leaving"], instance.deployments.get(instance.deployment_name)
    affected = {node["deployment"] for node in leaving["instances"].values()}
    stays = instance.has_instance and instance.deployment_name in affected
    purges = instance.is_enabled("redis_remove_data")
    has_failed = not {*instance.failed_hosts}.isdisjoint(leaving["instances"])
    removal: dict = {
        "instance": {},
        "backup": {},
        "sentinel": {},
        "start_guard_files": [instance.start_guard_file] if stays and instance.mode.linked else [],
        "changes_cluster": bool(instance.has_instance and deployment.get("leaving") and instance.is_leader),
        # An instance that refused to stop is still a member, but the health check would not include it.
        "verifies": stays and instance.is_leader and not has_failed,
        "has_failed": has_failed,
    }
    if node := leaving["instances"].get(instance.host):
        removal["instance"] = {
            "unit": instance.unit,
            "conf": instance.conf_path,
            "delete_conf": purges and not deployment,
            "files": [file["path"] for file in instance.list_service_files()],
            "deployment": {**deployment, "me": node["endpoint"]} if deployment and instance.mode.linked else {},
            "sentinel_passwords": instance.sentinel_passwords if deployment and instance.mode.replicated else [],
        }
        removal["backup"] = instance.describe_systemd_units(is_removed=True) if instance.is_backed_up else {}
    if instance.host in leaving["sentinels"]:
        monitored = [*instance.deployments.values(), *leaving["instances"].values()]
        is_uninstalled = any(instance.host in hosts for hosts in leaving["deployments"].values())
        # An uninstall removes these files later, unless another server on the machine needs them.
        keeps_shared = is_uninstalled or instance.select_hosts_on_machine(instance.check["instances"])
        shared = sentinel.upgrade_exclusion_files if keeps_shared else []
        removal["sentinel"] = {
            "unit": sentinel.flavor.sentinel_unit,
            "conf": sentinel.flavor.sentinel_conf,
            "delete_conf": purges and is_uninstalled,
            "monitors": list(dict.fromkeys(each["monitor"] for each in monitored)),
            "files": [file["path"] for file in sentinel.service_files if file not in shared],
        }
    return removal


def describe_password_rotation_progress(variables):
    """Return the progress of a password rotation, from the results of all hosts."""
    host = RedisHost(variables)
    instances = host.collect_registered_results("__redis_rotated").values()
    # The users that still accept a password that the inventory no longer has
    users = [user for result in instances for user in result.get("users_with_old_password", [])]
    sentinels = host.collect_registered_results("__redis_sentinel_rotated").values()
    has_sentinels = any(result.get("has_old_password") for result in sentinels)
    has_admin = any(result.get("has_old_admin_password") for result in sentinels)
    applications = check_env_files_are_deployed(
        host.inventory, host.select_deployments(variables["ansible_play_hosts_all"])
    )
    is_timed = str(variables.get("redis_rotate_grace_seconds", "")) != ""
    return {
        "has_changes": bool(users) or has_sentinels or has_admin or any(result.get("changed") for result in instances),
        "affects_clients": has_sentinels or any(not user.startswith("cistern-") for user in users),
        "grace_seconds": int(variables["redis_rotate_grace_seconds"]) if is_timed else DEFAULT_GRACE_SECONDS,
        "is_timed": is_timed,
        "unreached_applications": applications["missing"],
        "has_restarted_applications": applications["restarted"] and not is_timed,
    }


def _wrap_model_method_as_function(model, method):
    return lambda variables: method(model(variables))


SPECS = {
    "observation": build_host_inspection_options,
    "firewall_observation": build_firewall_inspection_options,
    "locks": list_required_deployment_locks,
    "server": _wrap_model_method_as_function(RedisInstance, RedisInstance.build_connection_args),
    "instance": _wrap_model_method_as_function(RedisInstance, RedisInstance.describe_desired_instance_state),
    "packages": _wrap_model_method_as_function(RedisInstance, RedisInstance.plan_instance_packages),
    "certificates": _wrap_model_method_as_function(RedisInstance, RedisInstance.plan_instance_certificates),
    "rollout": _wrap_model_method_as_function(RedisInstance, RedisInstance.plan_reconfiguration_and_restart),
    "restart": _wrap_model_method_as_function(RedisInstance, RedisInstance.plan_rolling_restart),
    "application_rules": lambda variables: RedisInstance(variables).application_rules,
    "sentinel": _wrap_model_method_as_function(Sentinel, Sentinel.describe_desired_sentinel_state),
    "sentinel_observation": build_sentinel_inspection_options,
    "sentinel_packages": _wrap_model_method_as_function(Sentinel, Sentinel.plan_sentinel_packages),
    "sentinel_certificates": _wrap_model_method_as_function(Sentinel, Sentinel.plan_sentinel_certificates),
    "sentinel_rollout": _wrap_model_method_as_function(Sentinel, Sentinel.plan_reconfiguration_and_restart),
    "backup": _wrap_model_method_as_function(Backup, Backup.build_backup_task_options),
    "backup_units": _wrap_model_method_as_function(Backup, Backup.describe_systemd_units),
    "backup_errors": _wrap_model_method_as_function(Backup, Backup.validate_backup_request),
    "backup_listing": _wrap_model_method_as_function(Backup, Backup.format_backup_list),
    "restore": _wrap_model_method_as_function(Backup, Backup.build_restore_task_options),
    "restore_errors": _wrap_model_method_as_function(Backup, Backup.validate_restore_request),
    "drill_errors": _wrap_model_method_as_function(Backup, Backup.validate_restore_test_request),
    "switchover": describe_switchover,
    "upgrade_failed": has_failed_upgrade,
    "upgrade_progress": describe_upgrade_progress,
    "removal": build_uninstall_options,
    "rotation": describe_password_rotation_progress,
}
