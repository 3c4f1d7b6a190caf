"""The connections and progress that the steps of a Redis Cluster plan share, and their waits for gossip."""

from __future__ import annotations

import ipaddress
import socket
from collections.abc import Collection, Mapping, Sequence

from ...host import progress, wait
from ...host.findings import Finding
from .observe import Nodes
from .spec import Member
from .state import NodeView

# Timeouts in seconds for gossip and for a full synchronization. CLUSTER FORGET bans a node for one minute.
GOSSIP_TIMEOUT_SECONDS, FULL_SYNC_TIMEOUT_SECONDS = 90, 3600
MEET_INTERVAL_SECONDS = 5


class Postponed(Exception):
    """A slot migration has paused. The remaining steps must be planned again."""


class Run:
    """What the steps of a plan act on.

    `ids` is {endpoint: node ID}. Migration pauses at the monotonic time `until`. Messages for the operator are appended
    to `notes`. With `marks`, one slot per target is left in the importing state, so that a later run resumes the
    migration.
    """

    def __init__(
        self,
        nodes: Nodes,
        members: Sequence[Member],
        ids: Mapping[str, str],
        until: float,
        notes: list[Finding | str],
        marks: bool = True,
    ) -> None:
        self.nodes, self.ids, self.until, self.notes, self.marks = nodes, dict(ids), until, notes, marks
        self._members = {each.endpoint: each for each in members}
        # The endpoints of new replicas that may not have synchronized yet.
        self.syncing: list[str] = []

    def join_nodes(self, seed: str, joining: Collection[str]) -> None:
        """Send CLUSTER MEET to the member `seed`, and wait until all nodes know each other."""
        # A running node that the cluster has forgotten is not a member.
        members = self.nodes.query_node_state(seed).entries
        everyone = {seed, *joining, *(each for each, name in self.ids.items() if name in members)}
        next_meet = 0.0
        for elapsed in wait.poll(GOSSIP_TIMEOUT_SECONDS):
            if elapsed >= next_meet:
                next_meet = elapsed + MEET_INTERVAL_SECONDS
                for member in (self._members[endpoint] for endpoint in joining):
                    arguments = [_resolve_address(member.address), member.port, member.bus_port]
                    self.nodes.command(seed, "CLUSTER", "MEET", *arguments)
            pair = self._find_unconnected_node_pair(everyone)
            if not pair:
                return
            one, other = (self._members[endpoint] for endpoint in pair)
        raise TimeoutError(
            Finding(
                "CLUSTER_MEET_TIMEOUT",
                f"{one.host} has not connected to {other.host} after {GOSSIP_TIMEOUT_SECONDS} s; check that the "
                f"cluster bus port {other.bus_port} is open between them",
            )
        )

    def _find_unconnected_node_pair(self, endpoints: Collection[str]) -> tuple[str, str] | None:
        for endpoint in endpoints:
            entries = self.nodes.query_node_state(endpoint).entries
            for other in endpoints:
                known = entries.get(self.ids.get(other, ""))
                if known is None or "handshake" in known.flags or not (known.connected or other == endpoint):
                    return endpoint, other
        return None

    def wait_for_replicas(self) -> None:
        """Wait until the new replicas have synchronized."""

        def read_work() -> dict[str, progress.Work | None]:
            return {endpoint: view.work for endpoint, view in self.nodes.query_all_nodes().nodes.items()}

        for _elapsed in progress.follow(read_work, GOSSIP_TIMEOUT_SECONDS, sample_seconds=5):
            while self.syncing and (view := self.nodes.query_node_state(self.syncing[0])).link_up and not view.syncing:
                self.syncing.pop(0)
            if not self.syncing:
                return
        host = self.nodes.hosts[self.syncing[0]]
        problem = f"{host} has made no progress in synchronizing for {GOSSIP_TIMEOUT_SECONDS} s; see its log"
        raise TimeoutError(Finding("CLUSTER_REPLICA_LINK_DOWN", problem))

    def wait_until_ready_to_migrate(self, source: str, target: str) -> None:
        """Wait until both nodes of a slot migration accept writes and know which slots the source node owns.

        A new node needs a few seconds to learn the slot owners through gossip. It ignores gossip about IMPORTING slots,
        so the migration must not start earlier.
        """

        def find_unready_node() -> str | None:
            ends = (source, target)
            return next(
                (each for each in ends if not _is_ready(self.nodes.query_node_state(each), self.ids[source])), None
            )

        if unready := wait.until_empty(find_unready_node, GOSSIP_TIMEOUT_SECONDS, 0.1):
            raise TimeoutError(
                Finding(
                    "CLUSTER_STATE_FAIL",
                    f"{self.nodes.hosts[unready]} still reports cluster_state:fail or an incomplete slot map after "
                    f"{GOSSIP_TIMEOUT_SECONDS} s",
                )
            )


def _is_ready(view: NodeView, source_id: str) -> bool:
    source = view.entries.get(source_id)
    # A source that has become a replica makes the move fail, which causes a new plan.
    return view.ok and source is not None and bool(source.slots or source.primary_id)


def _resolve_address(name: str) -> str:
    """Resolve a host name. CLUSTER MEET accepts only IP addresses."""
    try:
        return str(ipaddress.ip_address(name))
    except ValueError:
        return str(socket.getaddrinfo(name, None, type=socket.SOCK_STREAM)[0][4][0])
