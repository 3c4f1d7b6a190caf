"""Validate the Redis variables of all hosts on the controller, before any host is changed."""

import uuid

from ..module_utils.redis import modes
from ..plugin_utils.common.check import InventoryCheck
from ..plugin_utils.host import checks, opt_in
from ..plugin_utils.host import claims as host_claims
from ..plugin_utils.model import redis  # noqa: F401 - compiled before forking
from ..plugin_utils.redis import (
    candidates,
    certificates,
    clusters,
    deployments,
    flavor_checks,
    instance,
    inventory,
    rollout,
    schema,
    stopped_members,
    tls,
    upgrade,
    users,
)
from ..plugin_utils.redis.host_selection import (
    select_health_check_hosts,
    select_hosts_to_change,
    select_hosts_to_upgrade,
)

# The operations whose first check requires cistern_target. They claim no new ports or directories.
TARGETED_OPERATIONS = ("redis_rebalance", "redis_remove", "redis_restart", "redis_restore", "redis_rotate_scope")


class ActionModule(InventoryCheck):
    """Validates the Redis inventory and returns the topology of all deployments.

    With `machines`, also validates against the hosts' observations (the register `observed`), and returns `selected`
    and `upgrades` (see redis/upgrade.py).

    During a removal, the hosts in cistern_target are returned as `leaving`, and the rest is validated without them.
    """

    ROLE = "redis"

    def validate(self):
        play_hosts = self.vars["ansible_play_hosts_all"]
        # Read all instances despite --limit: those on the same machine compete for ports and memory.
        groups = self.vars["groups"]
        instances = [self._read_instance(name) for name in groups["redis"]]
        known = {instance.name: instance for instance in instances}
        sentinel_hosts = [known.get(name) or self._read_instance(name) for name in groups.get("redis_sentinel", [])]
        options = schema.load_role_argument_spec()
        target, is_removal = self.target, self.operation == "redis_remove"
        is_targeted = self.operation in TARGETED_OPERATIONS and not self._task.args.get("machines")
        # Several cluster hosts can be removed in one run, so that slots move only once.
        targets = [each.strip() for each in str(target).split(",") if each.strip()] if is_removal else []
        staying, left = deployments.split_remaining_and_removed_servers(instances, sentinel_hosts, targets, options)
        errors, warnings = inventory.validate_inventory(
            schema=schema.load_directives(), options=options, offline=bool(self._task.args.get("offline")), **staying
        )
        is_upgrade = self.operation == "redis_upgrade"
        if is_targeted or is_upgrade or (self.operation == "redis_audit" and target):
            all_deployments = deployments.build_deployments(instances, sentinel_hosts, options)
            allowed_modes = modes.SHARDED if self.operation == "redis_rebalance" else None
            for each in targets or [target]:
                errors += deployments.validate_target_deployment(each, all_deployments, is_removal, allowed_modes)
        errors += upgrade.validate_upgrade_request(instances, target) if is_upgrade else []
        if self.operation == "redis_rotate_scope":
            applications = {
                name: uses.get("app_env_deployment") for name, uses in self._read_application_redis_settings().items()
            }
            errors += deployments.check_password_rotation_includes_all_hosts(
                target, all_deployments, applications, play_hosts
            )
        errors += users.find_removed_application_users(
            deployments.group_by_deployment(instances), self._read_application_redis_settings
        )
        if self._task.args.get("applications"):
            warnings += users.find_applications_with_admin_access(
                deployments.group_by_deployment(instances), self._read_application_redis_settings()
            )
        if self.is_own_play:
            batch = self.vars["ansible_play_batch"]
            errors += deployments.find_deployments_split_across_serial_batches(
                staying["deployments"], batch, self.vars["ansible_play_hosts"]
            )
        if is_removal:
            errors += clusters.check_node_removal_includes_remaining_node(staying["deployments"], play_hosts)
            for name in sorted(left["deployments"]):
                errors += self.require_removal_confirmation(name, "redis_remove_data")
            errors += deployments.validate_uninstall(all_deployments, left["deployments"], play_hosts)
        remaining = (staying["instances"], staying["sentinel_hosts"], staying["deployments"])
        servers = [*staying["instances"], *inventory.list_sentinel_only_hosts(*remaining)]
        reached = (*remaining[:2], deployments.select_replicated_deployments(staying["deployments"]))
        claims = {} if is_targeted else host_claims.list_required_redis_resources(*reached, options)
        scope = {each.name for each in [*instances, *sentinel_hosts]}
        upgrades: dict = {}
        if self._task.args.get("machines"):
            if is_upgrade:
                scope &= select_hosts_to_upgrade(instances, staying["deployments"], target)
            if self.operation != "redis_restart":
                register = self._get_observation_variable_name()
                states = {name: self.find_observed_host_state(name, register) for name in scope}
                upgrades, upgrade_errors, notices = upgrade.plan_upgrades(instances, staying["deployments"], states)
                errors, warnings = [*errors, *upgrade_errors], [*warnings, *notices]
            observed = checks.collect_observed_resource_usage(
                claims, self.vars["hostvars"], self._get_observation_variable_name()
            )
            host_errors, risks = checks.check_redis_host_conflicts_and_dns(claims, observed, *reached)
            if any(map(flavor_checks.has_other_flavor_installed, servers)):
                # The run is refused anyway, and these errors would advise stopping the deployment's own servers.
                host_errors = []
            errors, warnings = [*errors, *host_errors], [*warnings, *risks]
            self._clusters, cluster_errors, risks = clusters.compare_clusters_with_inventory(
                staying["deployments"], self._collect_observed_host_states()
            )
            errors += opt_in.find_services_installed_without_opt_in(
                self.inventory, play_hosts, [self._get_observation_variable_name()]
            )
            members = [node["host"] for each in reached[2].values() for node in each["nodes"]]
            errors += self.find_hosts_that_skipped_role(members, self._get_observation_variable_name())
            errors += stopped_members.find_data_loss_risks_on_start(
                staying["deployments"], self._collect_observed_host_states()
            )
            errors += candidates.find_split_brain_errors(staying["deployments"], self._collect_observed_host_states())
            steps = tls.describe_unfinished_tls_migrations(
                deployments.group_by_deployment(staying["instances"]), staying["deployments"]
            )
            partial_ca_change = certificates.check_ca_change_includes_all_hosts(
                staying["deployments"], self._collect_observed_host_states(), self.list_excluded_hosts()
            )
            lost, new = self._check_controller_has_cas(servers, staying["deployments"])
            errors, warnings = [*errors, *cluster_errors, *partial_ca_change, *lost], [*warnings, *risks, *steps, *new]
            restarted = target if self.operation == "redis_restart" else ""
            errors += rollout.find_unsafe_address_changes_and_restarts(
                staying["instances"],
                staying["deployments"],
                self._collect_observed_host_states(),
                self.list_excluded_hosts(),
                restarted,
            )
        return (
            errors,
            warnings,
            lambda: {
                # Identifies the first check, so that a later play does not use this play's result of the second.
                "id": self.vars["__redis_check"]["id"] if self._task.args.get("machines") else uuid.uuid4().hex,
                "machines": inventory.describe_machine_wide_settings(
                    {each.name: each for each in [*instances, *sentinel_hosts]}.values(), play_hosts
                ),
                "deployments": staying["deployments"],
                "sentinels": deployments.list_sentinels(staying["deployments"]),
                "members": deployments.list_hosts_by_deployment(instances, staying["deployments"]),
                "leaving": left,
                "claims": claims,
                "instances": [each.name for each in staying["instances"]],
                "upgrades": upgrades,
                "selected": self._select_hosts_to_change_and_verify(*remaining, scope)
                if self._task.args.get("machines")
                else {},
            },
        )

    def _get_observation_variable_name(self):
        """Return the name of the registered variable that contains each host's result of the observe module."""
        return self._task.args.get("observed", "__redis_observed")

    def _collect_observed_host_states(self):
        """Return {host: its current state, as read by the observe module}, omitting hosts that skipped the role."""
        active = {*self.vars["ansible_play_hosts"]}
        results = {
            name: self.inventory.get_registered_result(name, self._get_observation_variable_name())
            for name in self.vars["ansible_play_hosts_all"]
        }
        return {name: result for name, result in results.items() if result or name not in active}

    def _select_hosts_to_change_and_verify(self, instances, sentinel_hosts, deployments, scope):
        names = {each.name for each in [*instances, *sentinel_hosts]}
        inspected = {name: found for name, found in self._collect_observed_host_states().items() if name in names}
        observed = {name: found for name, found in inspected.items() if name in scope}
        found = select_hosts_to_change(
            [each for each in instances if each.name in observed], deployments, observed, self._clusters
        )
        applies = self.will_apply_tagged_tasks(("redis", "redis_configure", "redis_sentinel"))
        hosts = sorted({*found["instances"], *found["sentinels"]})
        found["moved_primaries"] = rollout.find_primaries_with_changed_endpoint(deployments, observed)
        found["unreachable"] = [
            name for name in inspected if not self.find_observed_host_state(name, self._get_observation_variable_name())
        ]
        found["verify"] = select_health_check_hosts(deployments, observed, found, applies)
        others = [name for name, result in observed.items() if any(result.get("needs_changes", {}).values())]
        return {**found, "hosts": hosts, "active": sorted({*hosts, *others, *found["verify"]})}

    def _check_controller_has_cas(self, servers, deployments):
        reports = {
            each.name: self.find_observed_host_state(each.name, self._get_observation_variable_name())
            for each in servers
        }
        authorities = {each.name: each.get_ca_directory_and_certificate() for each in servers}
        reached = {name: report for name, report in reports.items() if report}
        return certificates.check_controller_has_cas(deployments, authorities, reached)

    def _read_application_redis_settings(self):
        """Return {host: {app_env_deployment, app_env_redis_user}} for the application hosts."""
        names = ("app_env_deployment", "app_env_redis_user")
        hosts = self.vars["groups"].get("app", [])
        return {name: self.inventory.read(name, "app_env", names, ())["values"] for name in hosts}

    def _read_instance(self, name):
        reported = self.inventory.get_registered_result(name, self._get_observation_variable_name())
        facts = reported.get("facts") if self._task.args.get("machines") else None
        return instance.read_instance_from_inventory(self.inventory, name, facts, reported)
