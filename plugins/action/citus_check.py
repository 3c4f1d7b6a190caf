"""Validate the Citus variables on the controller, before any host is changed.

The model is imported here so that Ansible compiles it once, before it forks the workers.
"""

import os
import uuid

from ansible.module_utils.common.validation import check_type_list
from ansible.module_utils.parsing.convert_bool import boolean

from ..module_utils.citus import roles
from ..module_utils.citus.restore import journal
from ..plugin_utils.citus import data_safety, etcd, inventory, pending_changes, removal, schema
from ..plugin_utils.citus import groups as citus_groups
from ..plugin_utils.citus import node as citus_node
from ..plugin_utils.common import certificates
from ..plugin_utils.common.check import InventoryCheck
from ..plugin_utils.common.validation import format_variable_with_location
from ..plugin_utils.host import checks, opt_in
from ..plugin_utils.host import claims as host_claims
from ..plugin_utils.model import (
    citus,  # noqa: F401 - compiled before forking
    citus_cluster,
)
from ..plugin_utils.model.citus_server import HOST_CA

# cistern_confirm does not let these operations continue after a node has lost its data.
MAINTENANCE = ("citus_remove", "citus_restart", "citus_switchover", "citus_rebuild")


class ActionModule(InventoryCheck):
    """Validates the Citus inventory and returns the nodes of the cluster, with the coordinator first.

    During a removal, the nodes that cistern_target selects are returned as absent. With `machines`, it also validates
    against the hosts' observations (the register `observed`). `upgrading` skips the comparison with the
    installed version.
    """

    ROLE = "citus"

    def validate(self):
        groups = self.vars["groups"]
        coordinators = groups.get("citus_coordinator", [])
        names = [*coordinators, *[name for name in groups.get("citus", []) if name not in coordinators]]
        nodes = [citus_node.read_node_from_inventory(self.inventory, name) for name in names]
        options = schema.load_role_argument_spec()
        known = schema.load_known_settings()
        errors, warnings = inventory.validate_inventory(nodes, options, known, groups["citus_etcd"])
        if self.is_own_play:
            errors += inventory.check_nodes_share_serial_batch(names, self.vars)
        errors = [*errors, *self._validate_target_variable(nodes, options)]
        is_removal = self.operation == "citus_remove"
        removed = self.target if is_removal else ""
        claims = {} if is_removal else host_claims.list_required_citus_resources(nodes, options)
        members, etcd_errors = etcd.read_members(self.inventory) if nodes and nodes[0].has_ha() else ([], [])
        errors += etcd_errors
        lost, etcd_plan = [], etcd.NO_CHANGES
        if self._task.args.get("machines"):
            errors += self.find_hosts_that_skipped_role(names, self._get_observation_variable_name())
            if not errors:
                endpoints = self._describe_cluster(nodes, options, removed, claims)["nodes"]
                errors = self._check_ha_groups_and_patroni_versions(nodes, options, endpoints)
            if not errors:
                errors, lost = self._check_nodes_for_lost_data(endpoints)
            # Operations do not change etcd, and their plays lack the hosts that are only etcd members.
            etcd_reports = {} if self.operation or errors else self._collect_etcd_reports(members)
            if etcd_reports:
                etcd_plan, errors = self._plan_etcd(members, etcd_reports, nodes)
            etcd_reasons = [(name, report["why"]) for name, report in etcd_reports.items()]
            left_out = self.list_excluded_hosts() & {*claims}
            if not self.operation and not errors:
                left_out |= {each["name"] for each in members} - etcd_reports.keys()
            observed = checks.collect_observed_resource_usage(
                claims, self.vars["hostvars"], self._get_observation_variable_name(), "node"
            )
            host_errors, risks = checks.check_citus_host_conflicts_and_dns(claims, observed, nodes)
            host_errors += [text for node in nodes for text in self._find_node_errors(node)]
            host_errors += opt_in.find_services_installed_without_opt_in(
                self.inventory, self.vars["ansible_play_hosts_all"], [self._get_observation_variable_name()]
            )
            reasons = {name: self._get_certificate_renewal_reason(name) for name in claims}
            host_errors += certificates.check_ca_change_includes_all_hosts(
                "citus_ca_dir", [*reasons.values(), *dict(etcd_reasons).values()], sorted(left_out)
            )
            no_ca, new_ca = certificates.check_controller_has_ca(
                nodes[0].authority,
                "citus_ca_dir",
                [*reasons.items(), *etcd_reasons],
                HOST_CA,
                nodes[0].values.get("citus_ca_certificate"),
            )
            if not boolean(self._task.args.get("upgrading", False)):
                host_errors += [text for node in nodes for text in self._check_installed_citus_version(node, options)]
            errors, warnings = [*errors, *host_errors, *no_ca], [*warnings, *risks, *new_ca]
            if failed := citus_cluster.find_failed_hosts(names, self.vars):
                warnings.append(
                    f"[CITUS_NODE_FAILED] {', '.join(failed)} failed earlier in this play, so the role does not "
                    "configure any Citus node. Fix the failure, or exclude the host with --limit"
                )
        found = {"lost": lost, "etcd_members": members, "etcd": etcd_plan}
        return errors, warnings, lambda: {**self._describe_cluster(nodes, options, removed, claims), **found}

    def _collect_etcd_reports(self, members):
        """Return {host: report} for the etcd members that this play has inspected."""
        register, batch = self._get_observation_variable_name(), self.vars["ansible_play_batch"] if members else []
        results = {each["name"]: self.inventory.get_registered_result(each["name"], register) for each in members}
        return {
            name: {**result["etcd"], "release": result["facts"]["release"]}
            for name, result in results.items()
            if name in batch and result.get("etcd")
        }

    def _plan_etcd(self, members, reports, nodes):
        """Plan the etcd cluster's changes and check that a CA key can sign its certificates. Return (plan, errors)."""
        confirm = [str(name).strip() for name in check_type_list(self._task.args.get("confirm") or [])]
        # Patroni ignores a recreated cluster that has the previous ID and a lower Raft term.
        plan, errors = etcd.plan_cluster(members, reports, confirm, uuid.uuid4().hex)
        directory, values = nodes[0].authority, nodes[0].values
        has_key = values.get("citus_ca_key") or os.path.exists(f"{directory}/ca.key")
        unsigned = ", ".join(name for name, report in reports.items() if report["why"])
        if unsigned and not has_key and certificates.read_signing_ca(directory, values.get("citus_ca_certificate")):
            errors.append(
                f"[TLS_CA_KEY_MISSING] citus_ca_dir: etcd needs new certificates on {unsigned}, but {directory} has "
                "no ca.key. Restore the key or set citus_ca_key. If the CA key is not available, run etcd yourself "
                "and list its members in citus_etcd_endpoints"
            )
        has_failed_node = citus_cluster.find_failed_hosts([node.name for node in nodes], self.vars)
        return etcd.NO_CHANGES if has_failed_node else plan, errors

    def _validate_target_variable(self, nodes, options):
        """Yield the errors in cistern_target for a Citus removal, password rotation, upgrade or rebalance."""
        database = nodes[0].get("citus_database", options) if nodes else ""
        is_required = self.operation in ("citus_rotate", "citus_upgrade")
        if self.operation == "citus_remove":
            yield from removal.validate_target(nodes, options, self.target)
            if nodes and self.target == database:
                yield from self.require_removal_confirmation(database, "citus_remove_data")
        elif self.operation in ("citus_switchover", "citus_rebuild"):
            yield from removal.validate_member_target(nodes, self.target)
            yield from self._require_targets_in_play([self.target])
        elif self.operation == "citus_restart":
            hosts = removal.select_hosts(nodes, options, self.target)
            if not hosts:
                yield (
                    f"[CITUS_TARGET_REQUIRED] cistern_target: must be the database name {database}, or Citus hosts "
                    "separated by commas"
                )
            yield from self._require_targets_in_play([] if self.target == database else hosts)
        elif (is_required or (self.operation == "citus_rebalance" and self.target)) and self.target != database:
            yield (
                "[CITUS_TARGET_REQUIRED] cistern_target: must name the database of the Citus cluster. Rerun with "
                f"-e cistern_target={database}"
            )

    def _require_targets_in_play(self, hosts):
        if excluded := sorted({*hosts} & self.list_excluded_hosts()):
            yield f"[CITUS_TARGET_EXCLUDED] --limit: excludes the target {', '.join(excluded)}. Remove --limit"

    def _collect_observations(self, endpoints):
        register = self._get_observation_variable_name()
        return {node["host"]: self.inventory.get_registered_result(node["host"], register) for node in endpoints}

    def _collect_node_reports(self, endpoints):
        return {host: each["node"] for host, each in self._collect_observations(endpoints).items() if each.get("node")}

    def _check_ha_groups_and_patroni_versions(self, nodes, options, endpoints):
        """Return the errors in a high availability cluster's primaries, standbys and installed Patroni versions."""
        if not nodes[0].has_ha():
            return []
        reports = self._collect_node_reports(endpoints)
        versions = {host: report["facts"]["packages"].get("patroni") for host, report in reports.items()}
        errors = [citus_groups.check_patroni_version(host, each["version"]) for host, each in versions.items() if each]
        may_restart = all(node.get("citus_restart_policy", options) == "rolling" for node in nodes)
        errors += citus_groups.find_member_errors(endpoints, reports, may_restart)
        return list(dict.fromkeys(filter(None, errors)))

    def _check_nodes_for_lost_data(self, endpoints):
        args, observed = self._task.args, self._collect_observations(endpoints)
        is_maintenance = self.operation in MAINTENANCE or any(
            map(boolean, (args.get("upgrading", False), args.get("rotating", False)))
        )
        confirm = [str(target) for target in check_type_list(args.get("confirm") or [])]
        return data_safety.check_for_lost_data(
            endpoints, observed, "maintenance" if is_maintenance else "converge", confirm
        )

    def _describe_cluster(self, nodes, options, removed, claims):
        leaving = removal.select_hosts(nodes, options, removed)
        states = {name: {"state": "absent"} for name in leaving}
        endpoints = [{**node.describe_endpoint(options), **states.get(node.name, {})} for node in nodes]
        cluster = {"database": nodes[0].get("citus_database", options), "role": nodes[0].get("citus_user", options)}
        cluster.update(
            nodes=endpoints,
            ha=nodes[0].has_ha(),
            coordinator=citus_groups.select_primaries(endpoints, {})[0],
            claims=claims,
            pgbouncer_ports={node.name: port for node in nodes if (port := node.get_pgbouncer_port(options))},
            roles=roles.derive_role_names(cluster["role"]),
            names=inventory.list_external_certificate_common_names(nodes),
        )
        reports = self._collect_node_reports(endpoints) if self._task.args.get("machines") else {}
        primaries = citus_groups.select_primaries(endpoints, reports)
        cluster["without_patroni"] = [
            host
            for host, report in reports.items()
            if cluster["ha"] and host in claims and "patroni" not in report["facts"]["packages"]
        ]
        return {**cluster, "verifier": self._select_health_check_host([*primaries, *endpoints])}

    def _select_health_check_host(self, nodes):
        """Return the host that runs the final health check of the Citus cluster, or "" to skip the check.

        The check runs if this run applies the Citus tasks, or if a node has a health problem that the Citus role cannot
        repair.
        """
        hosts = self.vars["ansible_play_hosts_all"]
        observed = [self.inventory.get_registered_result(name, self._get_observation_variable_name()) for name in hosts]
        applies = self.will_apply_tagged_tasks(("citus", "citus_topology", "citus_tables", "citus_configure"))
        return (
            pending_changes.choose_health_check_host(nodes, hosts)
            if applies or pending_changes.has_problem_that_role_cannot_repair(observed)
            else ""
        )

    def _find_node_errors(self, node):
        """Yield the errors found while inspecting a node, and an error if a restore is in progress on that node."""
        facts = self._get_facts(node)
        yield from (f"{text} [{node.name}]" for text in facts.get("wrong", []))
        observed = self.inventory.get_registered_result(node.name, self._get_observation_variable_name())
        yield from (f"{text} [{node.name}]" for text in observed.get("catalog", {}).get("errors", []))
        if any(path.endswith(f"/{journal.CLOSED}") for path in facts.get("files", {})):
            database = node.get("citus_database", schema.load_role_argument_spec())
            yield (
                f"[CITUS_RESTORE_IN_PROGRESS] {node.name} is being restored and rejects clients. Finish the restore: "
                f"playbooks/citus_restore.yml -e cistern_target={database} -e citus_restore_to=latest"
            )

    def _check_installed_citus_version(self, node, options):
        """Yield an error if the installed Citus version differs from citus_version. Only an upgrade changes it."""
        facts = self._get_facts(node)
        other = node.find_version_mismatch(facts["packages"], options) if facts else ""
        if other:
            version = node.get("citus_version", options)
            yield (
                f"[CITUS_UPGRADE_REQUIRED] {format_variable_with_location(node, 'citus_version')}: is {version}, "
                f"but {node.name} has {other}. Run playbooks/citus_upgrade.yml to upgrade all nodes, "
                "or set `citus_version` to the installed version"
            )

    def _get_certificate_renewal_reason(self, name):
        """Return why a host needs a new certificate: "" if it needs none, None if the host was not inspected."""
        report = self.find_observed_host_state(name, self._get_observation_variable_name())
        return report and (report.get("node") or {}).get("tls", {}).get("why", "")

    def _get_facts(self, node):
        return checks.get_facts(self.vars["hostvars"], node.name, self._get_observation_variable_name(), "node")

    def _get_observation_variable_name(self):
        """Return the name of the registered variable that contains each host's result of the observe module."""
        return self._task.args.get("observed", citus_cluster.OBSERVED)
