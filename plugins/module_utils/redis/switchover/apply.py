"""Apply a planned switchover, which promotes a replica without losing acknowledged writes.

Writes are paused on the primary until every candidate has caught up. The pause expires automatically, and Sentinel may
be unable to demote the primary before then. min-replicas-to-write is therefore at least 1 during the switchover: once
its replicas have left, the old primary rejects writes.

State after SIGKILL (no acknowledged write is lost in any case):

before the pause       priorities are raised but still valid; the next run resets them
in the first pause     the pause expires after 3 s; the old primary sends no replication pings until the next run
in the long pause      Sentinel fails over, or the pause expires after 60 s; min-replicas-to-write may be 1 instead of 0
during the failover    Sentinel completes it and demotes the old primary, which has no replica and so rejects writes
after the failover     the next run makes the old primary a replica and resets the priorities
without Sentinel       between `promote` and `follow` there are two primaries; the old one keeps its clients and
                       replicas, and the new one has no replica and rejects writes; the next run demotes it again
with Redis 6.0         from `close` on, the primary rejects writes until the next switchover or run of site.yml
"""

import time
import typing

from ...host.codes import add_default_error_code
from ...host.errors import Failed, Refused
from ...host.findings import Finding
from .. import topology
from ..topology import Deployment
from .contract import Have, Step
from .observe import ERRORS, Servers
from .pause import LONG_PAUSE, POLL_SECONDS, TemporaryChanges, build_config_commands
from .plan import PING, REPLICAS, TEMPORARY_OFFSET, describe_step

# Timeouts in seconds: for the Sentinels to agree, and for the replicas to synchronize.
AGREEMENT_TIMEOUT_SECONDS, SYNC_TIMEOUT_SECONDS = 10, 60
# Limits the wait for Sentinel, whose failover-timeout can be arbitrarily long.
FAILOVER_TIMEOUT_SECONDS = 300


def switch_over_to_replica(
    deployment: Deployment, passwords, sentinel_passwords, target=None, report=lambda text: None
):
    """Promote the replica `target`, or the best replica if none is given. Return the endpoint of the new primary."""
    servers = Servers(deployment, passwords, sentinel_passwords)
    try:
        have, steps = servers.wait_until_ready_and_plan_switchover(target)
    except (Refused, *ERRORS) as error:
        raise Failed(add_default_error_code("[SWITCHOVER_FAILED]", error)) from error
    return apply_steps(servers, steps, have, report)


def apply_steps(servers, steps: list[Step], have: Have, report):
    """Apply the switchover steps and return the primary's endpoint. On an error, roll back and raise Failed."""
    run = Run(servers, have)
    try:
        for step in steps:
            run.apply_step(step)
            report(describe_step(step, servers.hosts, run.took))
    except BaseException as error:
        rollback_errors = run.roll_back()
        if not isinstance(error, (Failed, RuntimeError, *ERRORS)):
            raise
        names = servers.hosts
        outcome = (
            f"[SWITCHOVER_PRIMARY_CHANGED] {names.get(run.new, run.new)} is primary now"
            if run.new
            else "[SWITCHOVER_PRIMARY_UNCHANGED] the primary has not changed"
        )
        raise Failed(
            "; ".join([add_default_error_code("[SWITCHOVER_FAILED]", error), *rollback_errors, outcome])
        ) from error
    return run.new or have["primary"]


class Run(TemporaryChanges):
    """Applies and rolls back the steps of a switchover."""

    def __init__(self, servers, have: Have):
        super().__init__(servers, have)
        self.new: typing.Optional[str] = None
        self.took: typing.Optional[float] = None
        self.promoted: typing.Optional[str] = None
        self.waiting: dict = {}
        self.failover_deadline = 0.0
        self.early: typing.Optional[str] = None

    # -- Promotion

    def apply_step(self, step):
        """Call the method that implements this kind of step, and return its result."""
        handlers: dict = {
            "prefer": self.set_temporary_replica_priority,
            "wait_priorities": self.wait_until_sentinel_sees_priorities,
            "pause": self.pause_writes,
            "close": self.reject_writes_with_min_replicas,
            "catch up": self.wait_for_replicas_and_extend_pause,
            "fail over": self.fail_over,
            "promote": self.promote_replica,
            "follow": self.replicate_from_new_primary,
            "resume": self.resume_writes,
            "lower": self.restore_replica_priority,
            "restore": self.restore_setting_after_interruption,
            "wait_in_sync": self.wait_until_replicas_in_sync,
        }
        return handlers[step["do"]](step)

    def fail_over(self, step):
        self.waiting, self.failover_deadline = step, time.monotonic() + FAILOVER_TIMEOUT_SECONDS
        self.servers.run_sentinel_command(step["by"], "FAILOVER", topology.get_monitor_name(self.servers.deployment))
        self._wait_for_failover()
        if not self.new:
            raise Failed(Finding("SWITCHOVER_ABORTED_BY_SENTINEL", "the Sentinel aborted the failover; see its log"))

    def _wait_for_failover(self):
        """Wait until the failover has completed or been aborted. Keep writes paused while it can still complete."""
        coordinator, began = self.waiting["by"], time.monotonic()
        limit, renewed, last_reply = AGREEMENT_TIMEOUT_SECONDS, began, began
        while time.monotonic() - began < limit:
            self._demote_old_primary_early()
            try:
                reported, state = (
                    self.servers.query_reported_primary(coordinator),
                    self.servers.query_sentinel_master(coordinator),
                )
                last_reply, limit = time.monotonic(), state["failover_timeout"] + AGREEMENT_TIMEOUT_SECONDS
                if reported == self.old and "failover_in_progress" not in state["flags"]:
                    reported = self.servers.query_reported_primary(coordinator)
                    if reported == self.old:
                        break
            except ERRORS:
                # The coordinating Sentinel may be down. Ask the others whether there is a new primary.
                reported = next(
                    (
                        endpoint
                        for endpoint in map(self._query_primary, self._list_monitoring_sentinels())
                        if endpoint not in (None, self.old)
                    ),
                    None,
                )
                if not reported and time.monotonic() - last_reply > AGREEMENT_TIMEOUT_SECONDS:
                    break
            if reported not in (None, self.old) and self._is_primary(reported):
                self.new, self.waiting = reported, {}
                return
            if time.monotonic() > self.failover_deadline:
                raise Failed(
                    Finding(
                        "SWITCHOVER_FAILOVER_TIMEOUT",
                        f"the failover is still in progress after {FAILOVER_TIMEOUT_SECONDS} "
                        f"s; see the Sentinel log on {self.servers.sentinels[coordinator]}",
                    )
                )
            if self.paused and time.monotonic() - renewed > 20:
                renewed = time.monotonic()
                self.servers.command(self.old, "CLIENT", "PAUSE", LONG_PAUSE, "WRITE")
            time.sleep(POLL_SECONDS)
        self.waiting = {}
        # Record a replica that was promoted without Sentinel reporting it, so that the rollback demotes it.
        self.promoted = next(
            (endpoint for endpoint in self.hosts if endpoint != self.old and self._is_primary(endpoint)), None
        )

    def _demote_old_primary_early(self):
        """If writes are not paused (Redis 6.0), demote the old primary as soon as a replica has been promoted.

        Sentinels keep publishing hello messages on the old primary, which advance its replication offset. If that
        offset got ahead of the new primary's, every replica would need a full synchronization.
        """
        if not self.paused and not self.early:
            self.early = next((endpoint for endpoint in self.waiting["among"] if self._is_primary(endpoint)), None)
            if self.early:
                self.servers.command(self.old, "REPLICAOF", *self.early.rsplit(" ", 1))

    def _is_primary(self, endpoint):
        try:
            return self.servers.query_instance_state(endpoint)["role"] == "primary"
        except ERRORS:
            return False

    def promote_replica(self, step):
        endpoint = step["endpoint"]
        self.promoted = endpoint
        self.set_min_replicas_to_write(endpoint, 1)
        self.servers.execute_transaction(endpoint, ["REPLICAOF", "NO", "ONE"], ["CONFIG", "REWRITE"])
        if self.servers.query_instance_state(endpoint)["role"] != "primary":
            raise Failed(Finding("SWITCHOVER_PROMOTION_FAILED", f"{self.hosts[endpoint]} did not become primary"))

    def replicate_from_new_primary(self, step):
        endpoint = step["endpoint"]
        if self.promoted and endpoint == self.old:
            # From here on, the switchover cannot be rolled back.
            self.new, self.promoted = self.promoted, None
        commands = [["REPLICAOF", *str(self.new or step["of"]).rsplit(" ", 1)]]
        # Redis does not report a pause. Keep pings disabled until it ends, so that a later run can detect it.
        original = {name: value for name, value in self.changed.get(endpoint, {}).items() if name != PING}
        self.servers.execute_transaction(endpoint, *commands, *build_config_commands(original), ["CONFIG", "REWRITE"])
        for name in original:
            del self.changed[endpoint][name]
        if self.began is None:
            # An interrupted run may have left the instance paused.
            self._disconnect_clients_and_resume_writes(endpoint)

    # -- Resuming writes

    def resume_writes(self, step):
        """End the write pause once the new primary is ready, waiting at most 0.5 s for that.

        It is ready when all Sentinels report it as the primary and, if min-replicas-to-write is set, it has a replica.
        """
        until = time.monotonic() + 0.5
        while time.monotonic() < until and not self._is_new_primary_ready():
            time.sleep(POLL_SECONDS)
        self._disconnect_clients_and_resume_writes(step["endpoint"])
        self.paused = False
        self.took = time.monotonic() - (self.began or time.monotonic())
        for endpoint in list(self.changed):
            self.restore_settings(endpoint)

    def _is_new_primary_ready(self):
        required = min(1, self.have["nodes"][self.new or self.old]["settings"][REPLICAS] % TEMPORARY_OFFSET)
        reported = all(self._query_primary(endpoint) == self.new for endpoint in self._list_monitoring_sentinels())
        return reported and len(self.servers.query_instance_state(self.new)["replicas"]) >= required

    def _disconnect_clients_and_resume_writes(self, endpoint):
        """Disconnect the clients, which discards their blocked writes, and then let the server accept writes again."""
        commands = [["CLIENT", "KILL", "TYPE", kind] for kind in ("normal", "pubsub")]
        self.servers.execute_transaction(endpoint, *commands, *self.build_unpause_commands(endpoint))

    def _list_monitoring_sentinels(self):
        return [endpoint for endpoint, state in self.have["sentinels"].items() if state["answers"] and state["primary"]]

    def _query_primary(self, endpoint):
        try:
            return self.servers.query_reported_primary(endpoint)
        except ERRORS:
            return None

    def wait_until_replicas_in_sync(self, _step):
        primary, until = self.new or self.old, time.monotonic() + SYNC_TIMEOUT_SECONDS
        while True:
            seen = self.servers.query_deployment_state()
            decision = topology.determine_primary(self.servers.deployment, seen)
            problems = topology.find_replication_problems(self.servers.deployment, seen, primary)
            if decision.settled and decision.primary == primary and not problems:
                return
            if time.monotonic() > until:
                reasons = "; ".join(problems or [decision.why])
                raise Failed(
                    add_default_error_code("[SWITCHOVER_SYNC_TIMEOUT]", f"{reasons} after {SYNC_TIMEOUT_SECONDS} s")
                )
            time.sleep(0.1)

    # -- Rollback

    def roll_back(self):
        """Undo the temporary changes on all reachable servers. Return a message for each action that failed."""
        failures = []

        def try_rollback_action(action, function, *args):
            try:
                function(*args)
            except (Failed, RuntimeError, *ERRORS) as error:
                failures.append(
                    f"[SWITCHOVER_ROLLBACK_FAILED] the switchover was not fully rolled back: {action} failed "
                    f"({error}); rerun to complete the rollback"
                )

        if self.waiting:
            try_rollback_action("waiting for the end of the failover", self._wait_for_failover)
        if self.promoted:
            try_rollback_action(
                f"making {self.hosts[self.promoted]} a replica again", self._undo_promotion, self.promoted
            )
        if self.new and self.took is None:
            try_rollback_action(
                f"making {self.hosts[self.old]} a replica",
                self.replicate_from_new_primary,
                {"endpoint": self.old, "of": self.new},
            )
        # After a failed action there may be two primaries, so keep writes blocked until a demotion or the next run.
        if not failures:
            if self.paused:
                try_rollback_action(f"ending the pause of {self.hosts[self.old]}", self._end_write_pause)
            for endpoint in list(self.changed):
                action = f"restoring {', '.join(self.changed[endpoint])} on {self.hosts[endpoint]}"
                try_rollback_action(action, self.restore_settings, endpoint)
        for endpoint, value in list(self.priorities.items()):
            action = f"restoring replica-priority on {self.hosts[endpoint]}"
            try_rollback_action(action, self.restore_replica_priority, {"endpoint": endpoint, "to": value})
        return failures

    def _end_write_pause(self):
        if self.new:
            self._disconnect_clients_and_resume_writes(self.old)
        else:
            self.servers.command(self.old, "CLIENT", "UNPAUSE")

    def _undo_promotion(self, endpoint):
        if self.early:
            self.servers.execute_transaction(self.old, ["REPLICAOF", "NO", "ONE"], ["CONFIG", "REWRITE"])
        if self.servers.query_instance_state(self.old)["role"] == "primary":
            self.servers.execute_transaction(endpoint, ["REPLICAOF", *self.old.rsplit(" ", 1)], ["CONFIG", "REWRITE"])
