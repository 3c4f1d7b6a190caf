"""Validate the inventory of a Citus cluster, on the controller, before a machine is touched.

The model is imported here so that Ansible compiles it once, before it forks the workers.
"""

from ansible.module_utils.common.validation import check_type_list
from ansible.module_utils.parsing.convert_bool import boolean
from ansible_collections.cistern.core.plugins.module_utils.citus import roles as citus_roles
from ansible_collections.cistern.core.plugins.module_utils.citus.restore import journal
from ansible_collections.cistern.core.plugins.plugin_utils.citus import data_safety
from ansible_collections.cistern.core.plugins.plugin_utils.citus import due as citus_due
from ansible_collections.cistern.core.plugins.plugin_utils.citus import inventory as citus_inventory
from ansible_collections.cistern.core.plugins.plugin_utils.citus import node as citus_node
from ansible_collections.cistern.core.plugins.plugin_utils.citus import removal as citus_removal
from ansible_collections.cistern.core.plugins.plugin_utils.citus import schema as citus_schema
from ansible_collections.cistern.core.plugins.plugin_utils.common import certificates
from ansible_collections.cistern.core.plugins.plugin_utils.common.check import InventoryCheck
from ansible_collections.cistern.core.plugins.plugin_utils.common.validation import label_of
from ansible_collections.cistern.core.plugins.plugin_utils.host import checks as host_checks
from ansible_collections.cistern.core.plugins.plugin_utils.host import claims as host_claims
from ansible_collections.cistern.core.plugins.plugin_utils.host import opt_in
from ansible_collections.cistern.core.plugins.plugin_utils.model import citus  # noqa: F401 - compiled before forking
from ansible_collections.cistern.core.plugins.plugin_utils.model import citus_cluster as cluster_model
from ansible_collections.cistern.core.plugins.plugin_utils.model.citus_server import HOST_CA


class ActionModule(InventoryCheck):
    """Returns the nodes of the cluster, the coordinator first.

    `names` is the variable in which the verb of a removal is told what leaves; that is absent then.
    With `machines`, also against what the hosts reported (the register `observed`); while their
    version is being changed (`upgrading`), not against that.
    """

    ROLE = "citus"

    def validate(self):
        groups = self.vars["groups"]
        coordinators = groups.get("citus_coordinator", [])
        names = [*coordinators, *[name for name in groups.get("citus", []) if name not in coordinators]]
        nodes = [citus_node.read(self.inventory, name) for name in names]
        options = citus_schema.options()
        errors, warnings = citus_inventory.check(nodes, options, citus_schema.settings())
        if self.is_own_play:
            errors += citus_inventory.check_batch(names, self.vars)
        variable = self._task.args.get("names")
        target = self.vars.get(variable, "") if variable else ""
        if variable:
            errors = [*errors, *citus_removal.problems(nodes, options, target)]
        claims = {} if variable else host_claims.of_citus(nodes, options)
        lost = []
        if self._task.args.get("machines"):
            errors += self.find_bystanders(names, self._register())
            if not errors:
                errors, lost = self._check_data(self._cluster(nodes, options, target, claims)["nodes"])
            observed = host_checks.observed(claims, self.vars["hostvars"], self._register(), "node")
            more, risks = host_checks.of_citus(claims, observed, nodes)
            more += [text for node in nodes for text in self._wrong(node)]
            more += opt_in.find_refusals(self.inventory, self.vars["ansible_play_hosts_all"], [self._register()])
            whys = {name: self._certificate_due(name) for name in claims}
            more += certificates.moved_in_part("citus_ca_dir", [*whys.values()], sorted(self.left_out() & {*claims}))
            no_ca, new_ca = certificates.check_presence(
                nodes[0].authority, "citus_ca_dir", whys.items(), HOST_CA, nodes[0].values.get("citus_ca_certificate")
            )
            if not boolean(self._task.args.get("upgrading", False)):
                more += [text for node in nodes for text in self._version(node, options)]
            errors, warnings = [*errors, *more, *no_ca], [*warnings, *risks, *new_ca]
            if failed := cluster_model.find_failed_hosts(names, self.vars):
                warnings.append(
                    f"[CITUS_NODE_FAILED] {', '.join(failed)} failed earlier in this play, so the role does not "
                    "configure any Citus node. Fix the failure, or exclude the host with --limit"
                )
        return errors, warnings, lambda: {**self._cluster(nodes, options, target, claims), "lost": lost}

    def _check_data(self, endpoints):
        args = self._task.args
        observed = {node["host"]: self.inventory.get_result(node["host"], self._register()) for node in endpoints}
        is_maintenance = args.get("names") or any(
            map(boolean, (args.get("upgrading", False), args.get("rotating", False)))
        )
        confirm = [str(target) for target in check_type_list(args.get("confirm") or [])]
        return data_safety.check(endpoints, observed, "maintenance" if is_maintenance else "converge", confirm)

    def _cluster(self, nodes, options, target, claims):
        gone = citus_removal.leaving(nodes, options, target)
        states = {name: {"state": "absent"} for name in gone}
        endpoints = [{**node.endpoint(options), **states.get(node.name, {})} for node in nodes]
        cluster = {key: nodes[0].get(f"citus_{key}", options) for key in ("database", "role")}
        cluster.update(
            nodes=endpoints,
            coordinator=endpoints[0],
            claims=claims,
            roles=citus_roles.names(cluster["role"]),
            names=citus_inventory.issued_names(nodes),
        )
        return {**cluster, "verifier": self._select_verifier(endpoints)}

    def _select_verifier(self, nodes):
        """Return the host that checks the cluster at the end of the run, or "" if repairs remain unapplied."""
        hosts = self.vars["ansible_play_hosts_all"]
        observed = [self.inventory.get_result(name, self._register()) for name in hosts]
        applies = self.applies_changes(("citus", "citus_topology", "citus_tables", "citus_configure"))
        return citus_due.first_node(nodes, hosts) if applies or citus_due.has_lasting_problem(observed) else ""

    def _wrong(self, node):
        """Yield what a host said that cannot work there, or that a run must not end."""
        facts = self._facts(node)
        yield from (f"{text} [{node.name}]" for text in facts.get("wrong", []))
        if any(path.endswith(f"/{journal.CLOSED}") for path in facts.get("files", {})):
            database = node.get("citus_database", citus_schema.options())
            yield (
                f"[CITUS_RESTORE_IN_PROGRESS] {node.name} is being restored, and lets no client in; end that first: "
                f"playbooks/citus_restore.yml -e citus_restore={database} -e citus_restore_to=latest"
            )

    def _version(self, node, options):
        """Yield what a host says against the version of the inventory, which an upgrade alone changes."""
        facts = self._facts(node)
        other = node.other_version(facts["packages"], options) if facts else ""
        if other:
            version = node.get("citus_version", options)
            yield (
                f"[CITUS_UPGRADE_REQUIRED] {label_of(node, 'citus_version')}: is {version}, and {node.name} has "
                f"{other}; playbooks/citus_upgrade.yml brings all nodes to another version, "
                "or write the one that is there"
            )

    def _certificate_due(self, name):
        """Return why a host needs a certificate: "" if it needs none, None if the host was not observed."""
        report = self.find_report(name, self._register())
        return report and (report.get("node") or {}).get("tls", {}).get("why", "")

    def _facts(self, node):
        return host_checks.facts_of(self.vars["hostvars"], node.name, self._register(), "node")

    def _register(self):
        """Return the name under which hosts have reported what there is."""
        return self._task.args.get("observed", cluster_model.OBSERVED)
