"""The base of the Citus models: the cluster that citus_check validated, and the current host's place in it."""

from __future__ import annotations

import dataclasses
from collections.abc import Iterable
from dataclasses import dataclass
from functools import cached_property

from ...module_utils.citus import spec as module_spec
from ...module_utils.citus.inspection.spec import NodeDrift
from ...module_utils.citus.nodes.spec import NodesSpec, Worker
from ...module_utils.citus.password.spec import Rotation
from ...module_utils.citus.server.spec import ServerResult
from ...module_utils.host.facts import Facts
from ...module_utils.host.findings import Finding
from ..citus import groups, lockouts, spec, targets
from ..citus.check import find_failed_hosts
from ..citus.observation import Observation
from ..citus.result import CitusCheck
from ..citus.spec import Member, Node
from ..common.locking import LockHost, list_lock_hosts
from ..common.results import Register
from .base import Model


@dataclass(frozen=True)
class NodeSummary:
    """The current host's role in the cluster, and the names that tasks need."""

    is_present: bool
    is_coordinator: bool
    is_primary: bool
    is_backed_up: bool
    is_monitored: bool
    coordinator: str
    is_group_leaving: bool
    has_leaving_groups: bool
    has_failed_peer: bool
    rolling_order: list[str]
    endpoints: list[module_spec.Node]
    unit: str
    socket_dir: str
    backup_unit: str
    backup_state_dir: str


class ClusterModel(Model):
    """The validated Citus cluster, and the current host's role in it. The play may contain hosts that are not nodes."""

    @cached_property
    def node(self) -> Node:
        """The settings of this host. Its state for this run is `is_present`, because an operation may remove it."""
        return spec.read_node(self.variables)

    @cached_property
    def check(self) -> CitusCheck:
        return self.results.require(Register.CITUS_CHECK, CitusCheck)

    @property
    def validated(self) -> CitusCheck:
        """The result of the validation against the hosts' observations."""
        return self.results.require(Register.CITUS_VALIDATED, CitusCheck)

    @property
    def nodes(self) -> list[Member]:
        """All nodes, with the coordinators first."""
        return self.check.nodes

    @property
    def present_nodes(self) -> list[Member]:
        return [node for node in self.nodes if node.is_present]

    @cached_property
    def present_hosts(self) -> list[str]:
        return [node.host for node in self.present_nodes]

    @cached_property
    def play_hosts(self) -> list[str]:
        """The Citus hosts within --limit."""
        hosts = {*self["ansible_play_hosts_all"]}
        return [node.host for node in self.nodes if node.host in hosts]

    @property
    def rolling_order(self) -> list[str]:
        """The Citus hosts within --limit, in the order for rolling changes: standbys, workers, the coordinator."""
        coordinator, *workers = primaries = [node.host for node in self.primaries]
        standbys = [host for host in self.play_hosts if host not in primaries]
        return [host for host in (*standbys, *workers, coordinator) if host in self.play_hosts]

    @property
    def has_ha(self) -> bool:
        return self.check.ha

    @cached_property
    def node_groups(self) -> list[list[Member]]:
        """The nodes of each Citus group (a primary and its standbys). Without citus_ha, a group is one node."""
        return groups.split_into_groups(self.nodes)

    @property
    def members(self) -> list[Member]:
        """The nodes of this host's Citus group."""
        return next((group for group in self.node_groups if self._is_among(group)), [])

    @cached_property
    def primaries(self) -> list[Member]:
        """The primary of each Citus group at the last inspection, coordinator first.

        Each entry's `state` is "absent" only if the whole group is being removed.
        """
        return groups.select_primaries(self.nodes, self.reports if self.has_ha else {})

    @property
    def is_primary(self) -> bool:
        return self._is_among(self.primaries)

    @property
    def may_coordinate(self) -> bool:
        """Whether this node is the coordinator or one of its standbys. A failover does not change this."""
        return self._is_among(self.node_groups[0])

    @property
    def has_nodes_excluded_by_limit(self) -> bool:
        return not {*self.present_hosts} <= {*self.play_hosts}

    @property
    def coordinator(self) -> Member:
        return self.primaries[0]

    @property
    def is_present(self) -> bool:
        """Whether this host is a Citus node that is not being removed from the cluster."""
        return self.host in self.present_hosts

    @property
    def is_backed_up(self) -> bool:
        return self.is_present and self.node.backup is not None

    @property
    def is_monitored(self) -> bool:
        return self.inventory.is_monitored

    @property
    def common_names(self) -> list[str]:
        """The certificate common names that identify a node to the other nodes."""
        return [spec.COMMON_NAME, *self.check.names]

    @cached_property
    def observed(self) -> Observation:
        """This host, as inspected earlier in the run."""
        return self.results.require(Register.CITUS_OBSERVED, Observation)

    @property
    def facts(self) -> Facts:
        return self.observed.node_facts

    @cached_property
    def report(self) -> NodeDrift:
        return self.results.require(Register.CITUS_OBSERVED, NodeDrift, "node")

    @cached_property
    def reports(self) -> dict[str, NodeDrift]:
        """The state that each node reported earlier in the run."""
        found = {
            node.host: self.results.get(Register.CITUS_OBSERVED, NodeDrift, node.host, "node") for node in self.nodes
        }
        return {host: report for host, report in found.items() if report}

    @cached_property
    def configured(self) -> dict[str, ServerResult]:
        """The results of the nodes whose configuration this run has applied or tried to apply."""
        register = Register.CITUS_CONFIGURED
        found = {host: self.results.get_even_if_failed(register, ServerResult, host) for host in self.play_hosts}
        return {host: result for host, result in found.items() if result}

    def _is_among(self, nodes: Iterable[Member]) -> bool:
        return any(node.host == self.host for node in nodes)

    def list_rotation_states(self) -> list[Rotation]:
        """Return the state of the application's two login roles on each inspected node, coordinator first."""
        hosts = self.present_hosts
        if self.has_ha:
            # Primaries first, because a lagging standby can report the role that was in use before the last rotation.
            primaries = {node.host for node in self.primaries}
            hosts = sorted(hosts, key=lambda host: host not in primaries)
        return [role for host in hosts if host in self.reports and (role := self.reports[host].database.role)]

    def is_citus_role_needed(self) -> bool:
        """Whether to run the Citus role's provisioning tasks on this node.

        If any node needs changes, the tasks run on all nodes. If any node has failed, they run on none.
        """
        return self.host in self.play_hosts and self.is_any_node_changing()

    def is_any_node_changing(self) -> bool:
        """Whether this run applies the provisioning tasks to the Citus nodes.

        Every host of the play gets the same result, even a host that is not a Citus node.
        """
        if not self.play_hosts or find_failed_hosts(self.play_hosts, self.variables):
            return False
        decisions = (
            self.results.get(Register.CITUS_OBSERVED, dict[str, bool], host, "needs_changes")
            for host in self.play_hosts
        )
        return any((each or {}).get("node", True) for each in decisions) or bool(self.validated.lost)

    @cached_property
    def unreachable(self) -> list[str]:
        """The hosts to which tasks/reach.yml could not connect."""
        hosts = self["ansible_play_hosts_all"]
        return [host for host in hosts if self.results.is_unreachable(Register.CITUS_REACHED, host)]

    def find_lockouts(self) -> list[Finding]:
        """Apply the guard to the latest inspection of this node."""
        operation = str(self.variables.get("__cistern_operation") or "")
        observed = {self.host: self.observed}
        found = lockouts.find_lockouts([self.node], observed, operation, self.confirmations, self.check.has_proxies)
        return [each for each in found if each.code == "ACCESS_PASSWORD_REVOKED"]

    def check_reachability(self) -> Finding | None:
        operation, target = (str(self.variables.get(name) or "") for name in ("__cistern_operation", "cistern_target"))
        return targets.check_reachability(
            self.unreachable, self["ansible_play_hosts_all"], operation, target, self.has_ha
        )

    def check_primaries_are_reachable(self) -> Finding | None:
        down = [node.host for node in self.primaries if node.host in self.unreachable]
        return targets.refuse_unreachable(down) if down else None

    def describe_node(self) -> NodeSummary:
        return NodeSummary(
            is_present=self.is_present,
            is_coordinator=self.host == self.coordinator.host,
            is_primary=self.is_primary,
            is_backed_up=self.is_backed_up,
            is_monitored=self.is_monitored,
            coordinator=self.coordinator.host,
            is_group_leaving=not any(node.is_present for node in self.members),
            has_leaving_groups=not all(node.is_present for node in self.primaries),
            has_failed_peer=bool(find_failed_hosts(self.play_hosts, self.variables)),
            rolling_order=self.rolling_order,
            endpoints=[node.location for node in self.nodes],
            unit=self.node.postgresql_unit,
            socket_dir=spec.SOCKET_DIR,
            backup_unit=self.node.backup_unit,
            backup_state_dir=self.node.backup_state_dir,
        )

    def list_lock_hosts(self) -> list[LockHost]:
        """Return the hosts that can store the lock against concurrent runs. They are the same on every host."""
        return list_lock_hosts(
            "citus", {"cluster": [node.host for node in self.nodes if node.host not in self.unreachable]}
        )

    def select_health_check_host(self) -> str:
        """Return the host that runs the final health check.

        The citus_check action chose a host earlier. If that host is now a standby, its current primary is returned.
        """
        chosen = self.validated.verifier
        for primary, members in zip(self.primaries, self.node_groups):
            if primary.host in self.play_hosts and any(node.host == chosen for node in members):
                return primary.host
        return chosen

    def list_restart_targets(self) -> list[str]:
        """Return the hosts that cistern_target selects for a restart, in the rolling order."""
        selected = targets.select_hosts(self.nodes, self.check.database, str(self["cistern_target"]))
        return [host for host in self.rolling_order if host in selected and host in self.present_hosts]

    def build_nodes_spec(self, keeps_patroni_groups: bool = False) -> NodesSpec:
        """Return the cluster's desired coordinator and workers. This host must be the coordinator.

        If `keeps_patroni_groups` is true, a worker group that is being removed stays registered while Patroni manages
        it. Its shards are still moved away.
        """
        workers = []
        for primary, members in zip(self.primaries[1:], self.node_groups[1:]):
            is_kept = keeps_patroni_groups and not primary.is_present and any(map(self._is_under_patroni, members))
            worker = Worker(
                host=primary.host,
                address=primary.address,
                port=primary.port,
                state="present" if is_kept else primary.state,
                shards=not is_kept,
                group=primary.group,
                members=[node.location for node in members] if self.has_ha else [],
            )
            workers.append(worker)
        coordinator = next((node for node in self.node_groups[0] if node.host == self.host), self.coordinator)
        return NodesSpec(
            database=self.node.database,
            port=self.node.port,
            coordinator=coordinator.location,
            nodes=workers,
            rebalance=self.node.auto_rebalance and not self._is_waiting_for_standbys(),
            timeout=self.node.shard_move_timeout,
            confirm=self.confirmations,
        )

    def _is_waiting_for_standbys(self) -> bool:
        """Whether this run has yet to start some standbys. Shards must not move to a worker that has no standby."""
        if not self.has_ha or self["ansible_check_mode"]:
            return False
        return not all(map(self._is_under_patroni, self.present_nodes))

    def _is_under_patroni(self, node: Member) -> bool:
        """Whether Patroni manages the node. A node that was not inspected counts as managed."""
        report = self.reports.get(node.host)
        return self.has_ha and (not report or bool(report.member and report.member.is_managed))

    def build_topology_spec(self, keeps_patroni_groups: bool = True) -> NodesSpec:
        """Return the citus_node module's options for adding and removing workers to match the inventory.

        If this run reconfigured a node, they also request a test of the connections between nodes.
        """
        return dataclasses.replace(
            self.build_nodes_spec(keeps_patroni_groups),
            free_bytes={
                node.endpoint: self.reports[node.host].free_bytes for node in self.nodes if node.host in self.reports
            },
            verify=any(result.changed for result in self.configured.values()),
        )
