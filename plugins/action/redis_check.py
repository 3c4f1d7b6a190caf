"""Validate the Redis variables of all hosts on the controller, before any host is changed."""

import uuid

from ansible_collections.cistern.core.plugins.module_utils.redis import modes
from ansible_collections.cistern.core.plugins.plugin_utils.common.check import InventoryCheck
from ansible_collections.cistern.core.plugins.plugin_utils.host import checks as host_checks
from ansible_collections.cistern.core.plugins.plugin_utils.host import claims as host_claims
from ansible_collections.cistern.core.plugins.plugin_utils.host import opt_in
from ansible_collections.cistern.core.plugins.plugin_utils.model import redis  # noqa: F401 - compiled before forking
from ansible_collections.cistern.core.plugins.plugin_utils.redis import advisories as redis_advisories
from ansible_collections.cistern.core.plugins.plugin_utils.redis import candidates as redis_candidates
from ansible_collections.cistern.core.plugins.plugin_utils.redis import certificates as redis_certificates
from ansible_collections.cistern.core.plugins.plugin_utils.redis import clusters as redis_clusters
from ansible_collections.cistern.core.plugins.plugin_utils.redis import deployments as redis_deployments
from ansible_collections.cistern.core.plugins.plugin_utils.redis import instance as redis_instance
from ansible_collections.cistern.core.plugins.plugin_utils.redis import inventory as redis_inventory
from ansible_collections.cistern.core.plugins.plugin_utils.redis import rollout, stopped_members
from ansible_collections.cistern.core.plugins.plugin_utils.redis import schema as redis_schema
from ansible_collections.cistern.core.plugins.plugin_utils.redis import tls as redis_tls
from ansible_collections.cistern.core.plugins.plugin_utils.redis import users as redis_users
from ansible_collections.cistern.core.plugins.plugin_utils.redis.host_selection import (
    select_hosts_to_change,
    select_verifiers,
)

# The operations whose first check requires cistern_target. They claim no new ports or directories.
TARGETED_OPERATIONS = ("redis_rebalance", "redis_remove", "redis_restart", "redis_restore", "redis_rotate_scope")


class ActionModule(InventoryCheck):
    """Validates the Redis inventory and returns the topology of all deployments.

    With `machines`, also validates against the hosts' observations (the register `observed`), and returns `selected`.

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
        options = redis_schema.load_options()
        target, is_removal = self.target, self.operation == "redis_remove"
        is_targeted = self.operation in TARGETED_OPERATIONS and not self._task.args.get("machines")
        # Several cluster hosts can be removed in one run, so that slots move only once.
        targets = [each.strip() for each in str(target).split(",") if each.strip()] if is_removal else []
        staying, left = redis_deployments.split_removed(instances, sentinel_hosts, targets, options)
        errors, warnings = redis_inventory.validate_inventory(
            schema=redis_schema.load_directives(), options=options, **staying
        )
        if is_targeted or (self.operation == "redis_audit" and target):
            all_deployments = redis_deployments.build_deployments(instances, sentinel_hosts, options)
            allowed_modes = modes.SHARDED if self.operation == "redis_rebalance" else None
            for each in targets or [target]:
                errors += redis_deployments.validate_target(each, all_deployments, is_removal, allowed_modes)
        if self.operation == "redis_rotate_scope":
            applications = {name: uses.get("app_env_deployment") for name, uses in self._read_applications().items()}
            errors += redis_deployments.check_partial_rotation(target, all_deployments, applications, play_hosts)
        errors += redis_users.find_removed_application_users(
            redis_deployments.group_by_deployment(instances), self._read_applications
        )
        if self.is_own_play:
            batch = self.vars["ansible_play_batch"]
            errors += redis_deployments.find_split_by_serial(
                staying["deployments"], batch, self.vars["ansible_play_hosts"]
            )
        if is_removal:
            errors += redis_clusters.check_partial_removal(staying["deployments"], play_hosts)
            for name in sorted({node["deployment"] for node in left["instances"].values()} - {*staying["deployments"]}):
                errors += self.require_removal_confirmation(name)
        remaining = (staying["instances"], staying["sentinel_hosts"], staying["deployments"])
        servers = [*staying["instances"], *redis_inventory.list_sentinel_only_hosts(*remaining)]
        reached = (*remaining[:2], redis_deployments.select_replicated_deployments(staying["deployments"]))
        claims = {} if is_targeted else host_claims.build_redis_claims(*reached, options)
        if self._task.args.get("machines"):
            observed = host_checks.collect_observations(claims, self.vars["hostvars"], self._get_register_name())
            host_errors, risks = host_checks.check_redis_hosts(claims, observed, *reached)
            errors, warnings = [*errors, *host_errors], [*warnings, *risks]
            self._clusters, cluster_errors, risks = redis_clusters.compare_clusters(
                staying["deployments"], self._collect_observations()
            )
            errors += opt_in.find_refusals(self.inventory, play_hosts, [self._get_register_name()])
            members = [node["host"] for each in reached[2].values() for node in each["nodes"]]
            errors += self.find_bystanders(members, self._get_register_name())
            errors += stopped_members.find_refusals(staying["deployments"], self._collect_observations())
            errors += redis_candidates.find_refusals(staying["deployments"], self._collect_observations())
            steps = redis_tls.describe_pending_steps(
                redis_deployments.group_by_deployment(staying["instances"]), staying["deployments"]
            )
            partial_ca_change = redis_certificates.check_partial_ca_change(
                staying["deployments"], self._collect_observations(), self.list_excluded_hosts()
            )
            lost, new = self._check_authorities(servers, staying["deployments"])
            errors, warnings = [*errors, *cluster_errors, *partial_ca_change, *lost], [*warnings, *risks, *steps, *new]
            restarted = target if self.operation == "redis_restart" else ""
            errors += rollout.find_obstacles(
                staying["instances"],
                staying["deployments"],
                self._collect_observations(),
                self.list_excluded_hosts(),
                restarted,
            )
        return (
            errors,
            warnings,
            lambda: {
                # Identifies the first check, so that a later play does not use this play's result of the second.
                "id": self.vars["__redis_check"]["id"] if self._task.args.get("machines") else uuid.uuid4().hex,
                "machines": redis_inventory.describe_machines(
                    {each.name: each for each in [*instances, *sentinel_hosts]}.values(), play_hosts
                ),
                "deployments": staying["deployments"],
                "sentinels": redis_deployments.list_sentinels(staying["deployments"]),
                "members": redis_deployments.list_members(instances, staying["deployments"]),
                "leaving": left,
                "claims": claims,
                "instances": [each.name for each in staying["instances"]],
                "unjudged": [each.name for each in servers if redis_advisories.needs_post_install_check(each)],
                "selected": self._select_hosts_and_verifiers(*remaining) if self._task.args.get("machines") else {},
            },
        )

    def _get_register_name(self):
        """Return the name of the registered variable that contains each host's result of the observe module."""
        return self._task.args.get("observed", "__redis_observed")

    def _collect_observations(self):
        """Return {host: inspection result of the observe module} for the hosts that run the role or have failed."""
        active = {*self.vars["ansible_play_hosts"]}
        results = {
            name: self.inventory.get_result(name, self._get_register_name())
            for name in self.vars["ansible_play_hosts_all"]
        }
        return {name: result for name, result in results.items() if result or name not in active}

    def _select_hosts_and_verifiers(self, instances, sentinel_hosts, deployments):
        names = {each.name for each in [*instances, *sentinel_hosts]}
        observed = {name: found for name, found in self._collect_observations().items() if name in names}
        found = select_hosts_to_change(
            [each for each in instances if each.name in observed], deployments, observed, self._clusters
        )
        applies = self.applies_changes(("redis", "redis_configure", "redis_sentinel"))
        hosts = sorted({*found["instances"], *found["sentinels"]})
        found["moved_primaries"] = rollout.find_moved_primaries(deployments, observed)
        found["unreachable"] = [name for name in observed if not self.find_report(name, self._get_register_name())]
        found["verify"] = select_verifiers(deployments, observed, found, applies)
        others = [name for name, result in observed.items() if any(result.get("needs_changes", {}).values())]
        return {**found, "hosts": hosts, "active": sorted({*hosts, *others, *found["verify"]})}

    def _check_authorities(self, servers, deployments):
        reports = {each.name: self.find_report(each.name, self._get_register_name()) for each in servers}
        authorities = {each.name: each.locate_authority() for each in servers}
        reached = {name: report for name, report in reports.items() if report}
        return redis_certificates.check_presence(deployments, authorities, reached)

    def _read_applications(self):
        """Return {host: {app_env_deployment, app_env_redis_user}} for the application hosts."""
        names = ("app_env_deployment", "app_env_redis_user")
        hosts = self.vars["groups"].get("app", [])
        return {name: self.inventory.read(name, "app_env", names, ())["values"] for name in hosts}

    def _read_instance(self, name):
        reported = self.inventory.get_result(name, self._get_register_name())
        facts = reported.get("facts") if self._task.args.get("machines") else None
        return redis_instance.read_instance(self.inventory, name, facts, reported)
