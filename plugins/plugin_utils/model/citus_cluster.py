"""The base of the Citus models: the cluster that citus_check validated, and the current host's place in it."""

from functools import cached_property

from ...module_utils.citus.cluster import format_endpoint
from ..citus import groups
from ..common.locking import list_hosts_that_can_store_lock
from .base import Model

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

    A node is {host, address, port, state, is_coordinator, group}. With high availability, the nodes include the
    standbys, and `is_coordinator` is true for all members of group 0. The play may contain hosts that are not nodes.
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
        """The Citus hosts within --limit."""
        return [node["host"] for node in self.nodes if node["host"] in self["ansible_play_hosts_all"]]

    @property
    def rolling_order(self):
        """The Citus hosts within --limit, in the order for rolling changes: standbys, workers, the coordinator."""
        coordinator, *workers = primaries = [node["host"] for node in self.primaries]
        standbys = [host for host in self.play_hosts if host not in primaries]
        return [host for host in (*standbys, *workers, coordinator) if host in self.play_hosts]

    @property
    def has_ha(self):
        return self.check["ha"]

    @cached_property
    def node_groups(self):
        """The nodes of each Citus group (a primary and its standbys). Without citus_ha, a group is one node."""
        return groups.split_into_groups(self.nodes)

    @property
    def members(self):
        """The nodes of this host's Citus group: the primary and its standbys."""
        return next((group for group in self.node_groups if any(node["host"] == self.host for node in group)), [])

    @cached_property
    def primaries(self):
        """The primary of each Citus group at the last inspection, coordinator first.

        Each entry's `state` is "absent" only if the whole group is being removed.
        """
        hosts = self.play_hosts if self.has_ha else []
        return groups.select_primaries(self.nodes, {host: self.get_observed_node_state(host) for host in hosts})

    @property
    def is_primary(self):
        return any(node["host"] == self.host for node in self.primaries)

    @property
    def has_nodes_excluded_by_limit(self):
        return not {*self.present_hosts} <= {*self.play_hosts}

    @property
    def coordinator(self):
        return self.primaries[0]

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
        hosts = self.present_hosts
        if self.has_ha:
            # Primaries first, because a lagging standby can report the role that was in use before the last rotation.
            primaries = {node["host"] for node in self.primaries}
            hosts = sorted(hosts, key=lambda host: host not in primaries)
        roles = ((self.get_observed_node_state(host).get("database") or {}).get("role") for host in hosts)
        return [role for role in roles if role]

    def is_citus_role_needed(self):
        """Whether to run the Citus role's provisioning tasks on this node.

        If any node needs changes, the tasks run on all nodes. If any node has failed, they run on none.
        """
        return self.host in self.play_hosts and self.is_any_node_changing()

    def is_any_node_changing(self):
        """Whether this run applies the provisioning tasks to the Citus nodes.

        Every host of the play gets the same result, even a host that is not a Citus node.
        """
        hosts = self.play_hosts
        if not hosts or find_failed_hosts(hosts, self.variables):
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
            "is_primary": self.is_primary,
            "is_backed_up": self.is_backed_up,
            "coordinator": self.coordinator["host"],
            "is_group_leaving": all(node["state"] == "absent" for node in self.members),
            "has_leaving_groups": any(node["state"] == "absent" for node in self.primaries),
            "has_failed_peer": bool(find_failed_hosts(self.play_hosts, self.variables)),
            "rolling_order": self.rolling_order,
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

    def select_health_check_host(self):
        """Return the host that runs the final health check.

        The citus_check action chose a host earlier. If that host is now a standby, its current primary is returned.
        """
        chosen = self.require_registered_result("__citus_validated")["verifier"]
        for primary, members in zip(self.primaries, self.node_groups):
            if primary["host"] in self.play_hosts and any(node["host"] == chosen for node in members):
                return primary["host"]
        return chosen

    def list_restart_targets(self):
        """Return the hosts that cistern_target selects for a restart, in the rolling order."""
        target = str(self["cistern_target"])
        names = self.present_hosts if target == self["citus_database"] else [*map(str.strip, target.split(","))]
        return [host for host in self.rolling_order if host in names and host in self.present_hosts]

    def build_cluster_args(self, keeps_patroni_groups=False):
        """Return the cluster's desired coordinator and workers. This host must be the coordinator.

        If `keeps_patroni_groups` is true, a worker group that is being removed stays registered while Patroni manages
        it. Its shards are still moved away.
        """
        workers = []
        for primary, members in zip(self.primaries[1:], self.node_groups[1:]):
            worker = {**get_node_endpoint(primary), "state": primary["state"]}
            if self.has_ha:
                worker.update(group=primary["group"], members=[get_node_endpoint(node) for node in members])
            if keeps_patroni_groups and primary["state"] == "absent" and any(map(self._is_under_patroni, members)):
                worker.update(state="present", shards=False)
            workers.append(worker)
        coordinator = next((node for node in self.node_groups[0] if node["host"] == self.host), self.coordinator)
        return {
            "database": self["citus_database"],
            "port": self["citus_port"],
            "coordinator": get_node_endpoint(coordinator),
            "nodes": workers,
            "rebalance": self["citus_auto_rebalance"] and not self._is_waiting_for_standbys(),
            "timeout": self["citus_shard_move_timeout"],
        }

    def _is_waiting_for_standbys(self):
        """Whether this run has yet to start some standbys. Shards must not move to a worker that has no standby."""
        if not self.has_ha or self["ansible_check_mode"]:
            return False
        return not all(map(self._is_under_patroni, self.present_nodes))

    def _is_under_patroni(self, node):
        """Whether Patroni manages the node. A node that was not inspected counts as managed."""
        report = self.get_observed_node_state(node["host"])
        return self.has_ha and (not report or report["member"]["is_managed"])

    def build_topology_args(self, keeps_patroni_groups=True):
        """Return the citus_node module's arguments for adding and removing workers to match the inventory.

        If this run reconfigured a node, the arguments also request a test of the connections between nodes.
        """
        reports = {format_endpoint(node): self.get_observed_node_state(node["host"]) for node in self.nodes}
        return {
            **self.build_cluster_args(keeps_patroni_groups),
            "free_bytes": {name: report["free_bytes"] for name, report in reports.items() if "free_bytes" in report},
            "verify": any(
                self.get_registered_result("__citus_configured", host).get("changed") for host in self.play_hosts
            ),
        }
