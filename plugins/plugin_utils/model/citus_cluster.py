"""The base of the Citus models: the cluster that citus_check validated, and the current host's place in it."""

from functools import cached_property

from ansible_collections.cistern.core.plugins.module_utils.citus.cluster import format_endpoint
from ansible_collections.cistern.core.plugins.plugin_utils.common.locking import list_hosts_that_can_store_lock
from ansible_collections.cistern.core.plugins.plugin_utils.model.base import Model

CHECK, OBSERVED = "__citus_check", "__citus_observed"
SOCKET_DIR = "/var/run/postgresql"
# The common name in every certificate that the role's CA signs.
COMMON_NAME = "citus-node"


def get_node_endpoint(node):
    """Return {host, address, port}, which is how the modules identify a node."""
    return {key: node[key] for key in ("host", "address", "port")}


def find_failed_hosts(hosts, variables):
    """Return the `hosts` that Ansible has removed from the play, usually because they failed or were unreachable."""
    dropped = {*variables["ansible_play_hosts_all"]} - {*variables["ansible_play_hosts"]}
    return [host for host in hosts if host in dropped]


class ClusterModel(Model):
    """The validated Citus cluster, and the current host's role in it.

    A node is {host, address, port, state, is_coordinator}. The play may also contain hosts that are not nodes.
    """

    @cached_property
    def check(self):
        return self.require_registered_result(CHECK)

    @property
    def nodes(self):
        """All nodes, with the coordinator first."""
        return self.check["nodes"]

    @property
    def present_nodes(self):
        return [node for node in self.nodes if node["state"] == "present"]

    @property
    def present_hosts(self):
        return [node["host"] for node in self.present_nodes]

    @property
    def play_hosts(self):
        """The Citus hosts within --limit, in the order for rolling changes: workers first, the coordinator last."""
        coordinator, *workers = (node["host"] for node in self.nodes)
        return [host for host in (*workers, coordinator) if host in self["ansible_play_hosts_all"]]

    @property
    def is_limited(self):
        return not {*self.present_hosts} <= {*self.play_hosts}

    @property
    def coordinator(self):
        return self.check["coordinator"]

    @property
    def is_coordinator(self):
        return self.host == self.coordinator["host"]

    @property
    def is_present(self):
        """Whether this host is a Citus node that is not being removed from the cluster."""
        return self.host in self.present_hosts

    @property
    def is_backed_up(self):
        return self.is_present and bool(self["citus_backup"])

    @property
    def is_monitored(self):
        return bool(self.groups["monitoring"])

    @property
    def unit(self):
        return f"postgresql@{self['postgresql_version']}-{self['citus_cluster']}.service"

    @property
    def backup_unit(self):
        """The name prefix of the backup systemd services and timers."""
        return f"cistern-citus-backup-{self['citus_cluster']}"

    @property
    def backup_state_dir(self):
        return f"/var/lib/cistern/citus-backup/{self['citus_cluster']}"

    @property
    def common_names(self):
        """The certificate common names that identify a node to the other nodes."""
        return [COMMON_NAME, *self.check["names"]]

    @property
    def report(self):
        """The state of this Citus node, as inspected earlier in the run."""
        return self.require_registered_result(OBSERVED)["node"]

    def get_observed_node_state(self, host):
        """Return the state of the Citus node `host`, as inspected earlier in the run, or {} if it was not inspected."""
        return self.get_registered_result(OBSERVED, host).get("node") or {}

    def list_application_database_role_states(self):
        """Return the password rotation state of each Citus node, coordinator first, as [{name, next, whole}].

        The application has two PostgreSQL login roles, and each password rotation switches to the other one. `name` is
        the role in use. `next` is the role that receives the next password. `whole` is true if no role or password
        change is pending.
        """
        roles = ((self.get_observed_node_state(host).get("database") or {}).get("role") for host in self.present_hosts)
        return [role for role in roles if role]

    def is_citus_role_needed(self):
        """Whether to run the Citus role's provisioning tasks on this node.

        If any node needs changes, the tasks run on all nodes. If any node has failed, they run on none.
        """
        hosts = self.play_hosts
        if self.host not in hosts or find_failed_hosts(hosts, self.variables):
            return False
        is_due = any(
            self.get_registered_result(OBSERVED, host).get("needs_changes", {}).get("node", True) for host in hosts
        )
        return is_due or bool(self.require_registered_result("__citus_validated")["lost"])

    def describe_node(self):
        """Return this node's inventory-derived values for tasks: role in the cluster, unit names and endpoints."""
        return {
            "is_present": self.is_present,
            "is_coordinator": self.is_coordinator,
            "is_backed_up": self.is_backed_up,
            "has_failed_peer": bool(find_failed_hosts(self.play_hosts, self.variables)),
            "rolling_order": self.play_hosts,
            "endpoints": [get_node_endpoint(node) for node in self.nodes],
            "unit": self.unit,
            "socket_dir": SOCKET_DIR,
            "backup_unit": self.backup_unit,
            "backup_state_dir": self.backup_state_dir,
        }

    def list_cluster_lock_hosts(self):
        """Return the hosts that can store the lock against concurrent runs on this cluster, as [{name, host}].

        The result is the same on every host of the play.
        """
        return list_hosts_that_can_store_lock(
            {"cluster": {"instances": [node["host"] for node in self.nodes]}}, "citus", ["cluster"]
        )

    def build_cluster_args(self):
        return {
            "database": self["citus_database"],
            "port": self["citus_port"],
            "coordinator": get_node_endpoint(self.coordinator),
            "nodes": [{**get_node_endpoint(node), "state": node["state"]} for node in self.nodes[1:]],
            "rebalance": self["citus_auto_rebalance"],
            "timeout": self["citus_shard_move_timeout"],
        }

    def build_topology_args(self):
        """Return the citus_node module's arguments for adding and removing workers to match the inventory.

        If this run reconfigured a node, the arguments also request a test of the connections between nodes.
        """
        reports = {format_endpoint(node): self.get_observed_node_state(node["host"]) for node in self.nodes}
        return {
            **self.build_cluster_args(),
            "free_bytes": {name: report["free_bytes"] for name, report in reports.items() if "free_bytes" in report},
            "verify": any(
                self.get_registered_result("__citus_configured", host).get("changed") for host in self.play_hosts
            ),
        }
