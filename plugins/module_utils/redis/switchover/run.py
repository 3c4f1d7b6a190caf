"""Track the progress and the temporary changes of a switchover, so that it can be rolled back at any point."""

from __future__ import annotations

import math
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import partial

from ...host import progress, versions, wait
from ...host.errors import Failed
from ...host.findings import Finding
from .. import proxy, topology
from ..client import Client
from ..connection import parse_pairs
from ..login import ERRORS
from ..topology import Node
from .observe import Servers
from .spec import LAG, NO_MIN_REPLICAS_OFFSET, PING, REPLICAS, TEMPORARY_OFFSET, SwitchoverState, compute_original_value

# Milliseconds. A pause also blocks Sentinel's messages, so the first one is too short to trigger failure detection.
SHORT_PAUSE, LONG_PAUSE = 3000, 60000
POLL_SECONDS = 0.02
# The time for the Sentinels to agree.
AGREEMENT_TIMEOUT_SECONDS = 10
# Limits the wait for Sentinel, whose failover-timeout can be arbitrarily long.
FAILOVER_TIMEOUT_SECONDS = 300
# A save on a failing disk may never end, and must not prevent the switchover.
SAVE_STALL_SECONDS = 45
DISCONNECT = [["CLIENT", "KILL", "TYPE", kind] for kind in ("normal", "pubsub")]
FAILURES = (Failed, RuntimeError, *ERRORS)


@dataclass(frozen=True)
class Failover:
    """A failover that a Sentinel may still complete. `deadline` is a value of time.monotonic()."""

    coordinator: Node
    candidates: Sequence[Node]
    deadline: float = field(default_factory=lambda: time.monotonic() + FAILOVER_TIMEOUT_SECONDS)


class Run:
    """The target of a switchover's steps. Instances are identified by endpoint."""

    def __init__(self, servers: Servers, state: SwitchoverState) -> None:
        self.servers, self.state, self.hosts = servers, state, servers.hosts
        self.settings = {endpoint: dict(values) for endpoint, values in state.settings.items()}
        self.old = state.primary
        # The new primary, once the switchover can no longer be rolled back, and before that.
        self.new: str | None = None
        self.promoted: str | None = None
        # The replica that the old primary already replicates; see _demote_old_primary_early().
        self.early: str | None = None
        self.failover: Failover | None = None
        # When writes stopped, whether CLIENT PAUSE is in effect, and the seconds until writes resumed.
        self.began: float | None = None
        self.paused = False
        self.took: float | None = None
        # The original values of the changed settings and replica priorities.
        self.changed: dict[str, dict[str, int]] = {}
        self.priorities: dict[str, int] = {}
        # By endpoint: the commands that undo deny_scripts().
        self._user_resets: dict[str, list[list[object]]] = {}
        self._drain_signal: Client | None = None

    # -- Clients

    def drain_proxies(self) -> None:
        """Make the proxies close their connections to the old primary, and hold new ones until there is a new primary.

        Their clients would otherwise get error replies, such as READONLY, which end some job queue workers.
        """
        self._drain_signal = self.servers.connect(self.old, topology.TIMEOUT)
        self._drain_signal.execute_command("SUBSCRIBE", *self.servers.list_drain_channels(self.old))
        # The proxies poll, and no server reports which of its clients are proxies.
        time.sleep(proxy.DRAIN_SECONDS)

    def end_drain(self) -> None:
        if self._drain_signal:
            self._drain_signal.close()

    def query_blocking_save(self) -> progress.Work | None:
        """Return the old primary's background save or AOF rewrite, if it keeps closed client connections open.

        Before Redis 7.2, the child process does so until it ends (https://github.com/redis/redis/pull/11376).
        """
        if versions.parse(self.state.nodes[self.old].version) >= (7, 2):
            return None
        work = self.servers.query_save_work(self.old)
        return work and replace(work, pause_seconds=SAVE_STALL_SECONDS)

    def _build_demotion(self, endpoint: str, primary: str) -> list[list[str]]:
        """Return the commands that make an instance a replica.

        Clients are disconnected first, because REPLICAOF answers blocked clients with an UNBLOCKED error
        (disconnectAllBlockedClients in src/blocked.c), and clients reconnect only after a closed connection.
        """
        disconnect = DISCONNECT if endpoint == self.old else []
        return [*disconnect, ["REPLICAOF", *primary.rsplit(" ", 1)]]

    # -- Temporary settings

    def restore_priority(self, endpoint: str, priority: int) -> None:
        # A promotion may have written the raised priority to redis.conf.
        self.servers.execute_and_save(endpoint, ["CONFIG", "SET", "replica-priority", priority])
        self.priorities.pop(endpoint, None)

    def build_unpause_commands(self, endpoint: str) -> list[list[str]]:
        return [["CLIENT", "UNPAUSE"]] if self.state.can_pause_writes(endpoint) else []

    def restore_settings(self, endpoint: str) -> None:
        resets = self._user_resets.get(endpoint, [])
        self.servers.execute_and_save(endpoint, *build_config_commands(self.changed[endpoint]), *resets)
        self.changed.pop(endpoint)

    def _change_settings_temporarily(self, endpoint: str, settings: Mapping[str, int]) -> None:
        """Change Redis settings for the duration of the switchover, and record their original values for rollback."""
        original = self.settings[endpoint]
        if changes := {name: value for name, value in settings.items() if value != original[name]}:
            self.changed[endpoint] = {
                **{name: self.get_original_setting(endpoint, name) for name in changes},
                **self.changed.get(endpoint, {}),
            }
            self.servers.execute_transaction(endpoint, *build_config_commands(changes))

    def get_original_setting(self, endpoint: str, name: str) -> int:
        return compute_original_value(name, self.settings[endpoint][name])

    def set_min_replicas_to_write(self, endpoint: str, minimum: int) -> None:
        """Make a server reject writes unless it has at least `minimum` replicas.

        Redis ignores min-replicas-to-write if min-replicas-max-lag is 0, so that setting must be nonzero too.
        """
        required = max(minimum, self.get_original_setting(endpoint, REPLICAS))
        self._change_settings_temporarily(endpoint, {REPLICAS: required, LAG: self.settings[endpoint][LAG] or 10})

    def deny_scripts(self, endpoint: str) -> None:
        """Take EVAL and EVALSHA from all users of a Redis 6 server, until its settings are restored.

        Before Redis 7.0, scripts ignore min-replicas-to-write (luaRedisGenericCommand in src/scripting.c).
        """
        if versions.parse(self.state.nodes[endpoint].version) >= (7, 0):
            return
        names = self.servers.command(endpoint, "ACL", "USERS")
        rules = {
            name: parse_pairs(self.servers.command(endpoint, "ACL", "GETUSER", name))["commands"] for name in names
        }
        self._user_resets[endpoint] = [["ACL", "SETUSER", name, "-@all", *text.split()] for name, text in rules.items()]
        self.servers.execute_transaction(endpoint, *(["ACL", "SETUSER", name, "-eval", "-evalsha"] for name in names))

    def disable_replication_pings(self, endpoint: str) -> None:
        """Stop the primary from pinging its replicas during a switchover.

        Pings advance the replication offset. If the new primary missed one, a full synchronization would be needed.
        """
        offset = TEMPORARY_OFFSET if self.get_original_setting(endpoint, REPLICAS) else NO_MIN_REPLICAS_OFFSET
        period = offset + self.get_original_setting(endpoint, PING)
        self._change_settings_temporarily(endpoint, {PING: period})

    # -- Roles

    def is_primary(self, endpoint: str) -> bool:
        try:
            return self.servers.query_instance_state(endpoint).is_primary
        except ERRORS:
            return False

    def attach_replica(self, endpoint: str, primary: str) -> None:
        # Redis does not report a pause. Keep pings disabled until it ends, so that a later run can detect it.
        original = {name: value for name, value in self.changed.get(endpoint, {}).items() if name != PING}
        resets = [*build_config_commands(original), *self._user_resets.get(endpoint, [])]
        self.servers.execute_and_save(endpoint, *self._build_demotion(endpoint, primary), *resets)
        for name in original:
            del self.changed[endpoint][name]
        if self.began is None:
            # An interrupted run may have left the instance paused.
            self.disconnect_clients_and_resume_writes(endpoint)

    def disconnect_clients_and_resume_writes(self, endpoint: str) -> None:
        """Disconnect the clients, which discards their blocked writes, and then let the server accept writes again."""
        self.servers.execute_transaction(endpoint, *DISCONNECT, *self.build_unpause_commands(endpoint))

    # -- Sentinel's failover

    def query_reported_primaries(self) -> Iterator[str | None]:
        """Yield the primary that each monitoring Sentinel reports, or None if the Sentinel is unreachable."""
        for endpoint in self.state.monitors:
            try:
                yield self.servers.query_reported_primary(endpoint)
            except ERRORS:
                yield None

    def wait_for_failover(self, failover: Failover) -> None:
        """Wait until the failover has completed or been aborted. Keep writes paused while it can still complete."""
        coordinator, began = failover.coordinator.endpoint, time.monotonic()
        limit: float = AGREEMENT_TIMEOUT_SECONDS
        renewed = last_reply = began
        for elapsed in wait.poll(math.inf, POLL_SECONDS):
            if elapsed >= limit:
                break
            self._demote_old_primary_early(failover.candidates)
            try:
                reported = self.servers.query_reported_primary(coordinator)
                status = self.servers.query_failover_status(coordinator)
                last_reply, limit = time.monotonic(), status.timeout_seconds + AGREEMENT_TIMEOUT_SECONDS
                is_idle = reported == self.old and "failover_in_progress" not in status.flags
                # The failover may have ended between the two queries.
                if is_idle and (reported := self.servers.query_reported_primary(coordinator)) == self.old:
                    break
            except ERRORS:
                # The coordinating Sentinel may be down. Ask the others whether there is a new primary.
                reported = next(
                    (each for each in self.query_reported_primaries() if each not in (None, self.old)), None
                )
                if not reported and time.monotonic() - last_reply > AGREEMENT_TIMEOUT_SECONDS:
                    break
            if reported and reported != self.old and self.is_primary(reported):
                self.new, self.failover = reported, None
                return
            if time.monotonic() > failover.deadline:
                raise Failed(
                    Finding(
                        "SWITCHOVER_FAILOVER_TIMEOUT",
                        f"the failover is still in progress after {FAILOVER_TIMEOUT_SECONDS} s; see the Sentinel log "
                        f"on {failover.coordinator.host}",
                    )
                )
            if self.paused and time.monotonic() - renewed > 20:
                renewed = time.monotonic()
                self.servers.command(self.old, "CLIENT", "PAUSE", LONG_PAUSE, "WRITE")
        self.failover = None
        # Record a replica that was promoted without Sentinel reporting it, so that the rollback demotes it.
        self.promoted = next((each for each in self.hosts if each != self.old and self.is_primary(each)), None)

    def _demote_old_primary_early(self, candidates: Sequence[Node]) -> None:
        """If writes are not paused (Redis 6.0), demote the old primary as soon as a replica has been promoted.

        Sentinels keep publishing hello messages on the old primary, which advance its replication offset. If that
        offset got ahead of the new primary's, every replica would need a full synchronization.
        """
        if not self.paused and not self.early:
            self.early = next((node.endpoint for node in candidates if self.is_primary(node.endpoint)), None)
            if self.early:
                self.servers.execute_transaction(self.old, *self._build_demotion(self.old, self.early))

    # -- Rollback

    def roll_back(self) -> list[Finding]:
        """Undo the temporary changes on all reachable servers. Return a finding for each action that failed."""
        failures = []

        def attempt(action: str, function: Callable[[], None]) -> None:
            try:
                function()
            except FAILURES as error:
                problem = f"the switchover was not fully rolled back: {action} failed ({error})"
                failures.append(Finding("SWITCHOVER_ROLLBACK_FAILED", f"{problem}; rerun to complete the rollback"))

        if self.failover:
            attempt("waiting for the end of the failover", partial(self.wait_for_failover, self.failover))
        if self.promoted:
            attempt(f"making {self.hosts[self.promoted]} a replica again", partial(self._undo_promotion, self.promoted))
        if self.new and self.took is None:
            attempt(f"making {self.hosts[self.old]} a replica", partial(self.attach_replica, self.old, self.new))
        # After a failed action there may be two primaries, so keep writes blocked until a demotion or the next run.
        if not failures:
            if self.paused:
                attempt(f"ending the pause of {self.hosts[self.old]}", self._end_write_pause)
            for endpoint in list(self.changed):
                action = f"restoring {', '.join(self.changed[endpoint])} on {self.hosts[endpoint]}"
                attempt(action, partial(self.restore_settings, endpoint))
        for endpoint, priority in list(self.priorities.items()):
            action = f"restoring replica-priority on {self.hosts[endpoint]}"
            attempt(action, partial(self.restore_priority, endpoint, priority))
        return failures

    def _end_write_pause(self) -> None:
        if self.new:
            self.disconnect_clients_and_resume_writes(self.old)
        else:
            self.servers.command(self.old, "CLIENT", "UNPAUSE")

    def _undo_promotion(self, endpoint: str) -> None:
        if self.early:
            self.servers.execute_and_save(self.old, ["REPLICAOF", "NO", "ONE"])
        if self.servers.query_instance_state(self.old).is_primary:
            self.servers.execute_and_save(endpoint, ["REPLICAOF", *self.old.rsplit(" ", 1)])


def build_config_commands(settings: Mapping[str, int]) -> list[list[object]]:
    return [["CONFIG", "SET", name, value] for name, value in settings.items()]
