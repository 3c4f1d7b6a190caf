"""The pre-start data check (start guard), which keeps a Redis server from overwriting newer data on its peers.

systemd runs it around a replicated server: `check|started|stopped UNIT`.

`check` exits with status 1 if the server must not start yet. systemd then runs it again after RestartSec.
See docs/concepts/start-guard.md.
"""

from __future__ import annotations

import contextlib
import dataclasses
import glob
import json
import math
import os
import signal
import sys
import time
from collections.abc import Callable, Sequence
from typing import IO

from ...host import fs, records, sandbox, wait
from ...host.findings import Finding
from .. import configuration, data_files, data_sets, flavors, modes, write_block
from ..connection import LibraryMissing
from . import candidacy, state, timeouts
from .decision import Action, Decision, Situation, decide_start_action, decide_write_block, list_unverified_members
from .peers import ERRORS, Peers

POLL_SECONDS = 0.5
LOAD_TIMEOUT_SECONDS = 3600
# A manual cluster failover expires after five seconds (CLUSTER_MF_TIMEOUT).
RECOVERY_RETRY_SECONDS = 6
RECOVERY_ATTEMPTS = 3


class Guard:
    def __init__(self, unit: str) -> None:
        self.unit, self.job = unit, state.read_job(unit)
        self.settings = configuration.read_settings(self.job.conf)
        self.messages: list[str] = []

    def log(self, finding: Finding) -> None:
        if (message := str(finding)) not in self.messages:
            self.messages.append(message)
            sys.stderr.write(message + "\n")

    def check_if_safe_to_start(self, request: str | None) -> bool:
        """Compare the local data with that of the other instances, and return whether the server may start.

        Where possible, first make the start safe by recovering newer data or joining as a replica.
        """
        peers = Peers(self.job.host, self.job.members, self.settings)
        files = data_files.inspect_rdb_and_aof_files(self.settings, count_keys=request != state.OVERRIDE)
        sandbox.give_up_root()
        with contextlib.suppress(OSError):
            candidacy.restore_config(self.job.conf)
        origin = state.compare_data_files_with_last_shutdown(self.unit, self.settings)
        own = data_sets.build_from_data_files(files, origin)
        shutdown = state.read_shutdown(self.unit)
        has_sentinels = modes.get_mode_by_name(self.job.mode).has_sentinels
        kind = (peers.is_replica, files.persistent, has_sentinels, peers.is_cluster)
        sentinel_conf = os.path.join(os.path.dirname(self.job.conf), "sentinel.conf") if has_sentinels else ""
        limits = timeouts.select(self.job.timeout, self.settings)
        began, attempts, next_attempt = time.monotonic(), 0, 0.0
        for waited in wait.poll(math.inf, POLL_SECONDS):
            if waited and (new := state.consume_start_override_file(self.unit)) is not None:
                request = new
            if request == state.OVERRIDE:
                break
            peers.read_named_primary(sentinel_conf)
            found, missing = peers.query_other_instances()
            elapsed = time.monotonic() - began
            data = dataclasses.replace(own, age=files.age_seconds + int(elapsed))
            situation = Situation(
                data,
                found,
                missing,
                *kind,
                request,
                named_primary=peers.named_primary,
                may_be_replaced=bool(shutdown and shutdown.may_be_replaced),
                is_overdue=elapsed >= limits.failover,
                may_wait_longer=elapsed < limits.member,
                timeout=limits.member,
            )
            if not request:  # A run has already decided, and may be reopening the site.
                self.update_write_block(situation)
            decision = decide_start_action(situation)
            if decision.action is Action.JOIN:
                self.start_as_replica_of_peer(decision, situation, peers)
            if decision.action in (Action.START, Action.JOIN):
                self.report_unverified_start(decision, situation)
                return self.suspend_candidacy(decision, situation, peers)
            is_due = decision.action is Action.RECOVER and time.monotonic() >= next_attempt
            has_given_up = elapsed > limits.member + LOAD_TIMEOUT_SECONDS or (is_due and attempts == RECOVERY_ATTEMPTS)
            if decision.action is Action.BLOCK or has_given_up:
                self.report_blocked_start(decision.reason, [] if any(peer.is_primary for peer in found) else missing)
                # Polling until the timeout is cheaper than counting the keys again after each RestartSec.
                if request or has_given_up or situation.is_overdue:
                    return False
            elif is_due:
                if self.recover_data_from_replica(decision, situation, peers):
                    return True
                attempts, next_attempt = attempts + 1, time.monotonic() + RECOVERY_RETRY_SECONDS
            elif decision.action is not Action.RECOVER:
                self.log(Finding("REDIS_START_DELAYED", f"Waiting to start Redis. {decision.reason}"))
        self.log(
            Finding(
                "REDIS_START_OVERRIDDEN",
                f"Starting {self.unit} without comparing its data with that of the other Redis instances in the "
                "deployment.",
            )
        )
        self.make_safety_copy(is_confirmed=True)
        return True

    def record_shutdown(self, is_clean: bool) -> None:
        # The query can be slow, or be cut short by the machine's shutdown.
        state.record_data_files_at_shutdown(self.unit, self.settings, is_clean)
        has_sentinels = modes.get_mode_by_name(self.job.mode).has_sentinels
        if has_sentinels and not self.settings["replicaof"] and timeouts.is_store(self.settings):
            sandbox.give_up_root()
            found, _missing = Peers(self.job.host, self.job.members, self.settings).query_other_instances()
            if found:
                state.record_data_files_at_shutdown(self.unit, self.settings, is_clean, may_be_replaced=True)

    def suspend_candidacy(self, decision: Decision, situation: Situation, peers: Peers) -> bool:
        """Keep Sentinel from promoting a replica before it has synchronized. Return whether the server may start."""
        if not situation.has_sentinels or not (situation.is_replica or decision.peer):
            return True
        try:
            if candidacy.suspend(self.job.conf):
                text = "Starting with replica-priority 0, so that Sentinel promotes this replica only after it has"
                self.log(Finding("REDIS_START_NOT_PROMOTABLE", f"{text} synchronized, or if no primary returns."))
        except OSError as error:
            if not peers.has_running_primary(situation.peers, situation.missing, self.settings["replicaof"]):
                return True  # This replica may have the only copy of the data.
            self.report_blocked_start(
                f"Cannot set replica-priority 0 in {self.job.conf} ({error}), so Sentinel could promote this replica "
                "with old data. Make that file writable, or free disk space."
            )
            return False
        return True

    def update_write_block(self, situation: Situation) -> None:
        """In redis.conf, add or lift the write block that the promotion of another site has set."""
        name = write_block.DIRECTIVE
        own = write_block.identify(self.settings.get(name))
        if (block := decide_write_block(own, situation)) is own:
            return
        self.settings[name] = str(block.add_to(self.settings.get(name, 0)))
        with fs.open(self.job.conf, "a", encoding="utf-8") as file:
            file.write(f"\n{name} {self.settings[name]}\n")
        if block:
            self.log(Finding("REDIS_START_RETIRED", "Starting with writes blocked, because this site is retired."))
        else:
            self.log(Finding("REDIS_START_REOPENED", "Lifting the write block, because no other member has it."))

    def report_unverified_start(self, decision: Decision, situation: Situation) -> None:
        if not situation.is_replica and not decision.peer and (members := list_unverified_members(situation)):
            self.log(
                Finding(
                    "REDIS_START_UNVERIFIED",
                    f"Starting as the primary with {situation.data}. These files may lack the last writes, and it is "
                    f"unknown whether these members have them: {', '.join(members)}.",
                    "A replica that starts keeps a copy of its files; see docs/concepts/start-guard.md.",
                )
            )

    def report_blocked_start(self, reason: str, waits_for: Sequence[str] = ()) -> None:
        finding = Finding(
            "REDIS_START_BLOCKED",
            f"{self.unit} was not started. {reason}",
            "See docs/concepts/start-guard.md for safe remedies. To force the start, which can overwrite newer data on "
            f"the other members: runuser -u {flavors.LOCAL.name} -- touch "
            f"{state.get_state_file_path(self.unit, 'override')}",
        )
        if str(finding) not in self.messages:
            with contextlib.suppress(OSError):
                blocked = state.BlockedStart(str(finding), list(waits_for))
                state.write_state_file(self.unit, "blocked", json.dumps(records.dump(blocked)))
        self.log(finding)

    def start_as_replica_of_peer(self, decision: Decision, situation: Situation, peers: Peers) -> None:
        primary = next((peer.data for peer in situation.peers if peer.host == decision.peer), data_sets.DataSet())
        if not data_sets.source_has_all_writes_of_copy(primary, situation.data):
            self.make_safety_copy(is_confirmed=situation.request == state.CONFIRMED)
        # A cluster node learns its new role from the other nodes.
        if decision.peer and not situation.is_replica and not situation.is_cluster:
            with fs.open(self.job.conf, "a", encoding="utf-8") as file:
                file.write(f"\nreplicaof {peers.reached[decision.peer]}\n")
            self.log(
                Finding(
                    "REDIS_START_AS_REPLICA", f"Starting as a replica of {decision.peer}, which is now the primary."
                )
            )

    def recover_data_from_replica(self, decision: Decision, situation: Situation, peers: Peers) -> bool:
        """Recover a replica's newer data: download it or, in a cluster, promote the replica.

        Returns whether the local server can start immediately.
        """
        action = "Promoting the replica" if situation.is_cluster else "Copying the replica's data"
        self.log(
            Finding(
                "REDIS_START_RECOVERY",
                f"Recovering data from a replica before Redis starts. {decision.reason} {action}.",
            )
        )
        try:
            if situation.is_cluster:
                # Without a vote only if no other replica can have been promoted behind a network partition.
                peers.promote_cluster_replica(decision.peer, without_vote=not situation.missing)
                return False
            self.replace_data_files_with_snapshot(
                lambda file: peers.download_rdb(decision.peer, file), situation.data.has_data
            )
        except ERRORS as error:
            self.log(Finding("REDIS_START_RECOVERY_FAILED", f"Cannot recover the data of {decision.peer}: {error}"))
            return False
        return True

    def replace_data_files_with_snapshot(self, download: Callable[[IO[bytes]], None], has_data: bool) -> None:
        """Replace the local data files with the RDB snapshot that `download(file)` writes.

        An RDB file is also a valid single-file AOF, which Redis 7 converts if there is no manifest.
        """
        is_aof = self.settings["appendonly"] == "yes"
        path = data_files.get_path(self.settings, "appendfilename" if is_aof else "dbfilename")
        with fs.replacing(path, 0o660, durable=True) as file:
            download(file)
            if has_data:
                self.make_safety_copy()
            for part in data_files.list_files(self.settings)[1] if is_aof else ():
                fs.unlink(part)
        if not data_files.is_persistent(self.settings):
            state.write_state_file(self.unit, "temporary", path)

    def make_safety_copy(self, is_confirmed: bool = False) -> None:
        """Make a safety copy of the local RDB and AOF files before they are overwritten.

        The copy is labelled "confirmed" if the operator approved the overwrite (`is_confirmed`), otherwise "automatic".
        Before an automatic copy is made, all earlier automatic copies except the largest are deleted.
        """
        if not is_confirmed:
            pattern = f"{glob.escape(data_files.get_path(self.settings))}/{data_files.COPY_PREFIX}automatic-*"
            for directory in sorted(fs.glob(pattern), key=fs.measure_tree)[:-1]:
                fs.rmtree(directory, ignore_errors=True)
        files = data_files.inspect_rdb_and_aof_files(self.settings)
        if files.free_bytes < 2 * sum(files.files.values()):
            self.log(
                Finding(
                    "REDIS_DATA_NOT_KEPT",
                    "No copy of the previous data files is kept, because it would leave Redis no "
                    "disk space to save an RDB snapshot.",
                )
            )
        elif message := data_files.make_safety_copy(self.settings, "confirmed" if is_confirmed else "automatic"):
            self.log(message)


def resume_candidacy_in_background(unit: str) -> None:
    """If the server has started with a temporary priority, leave a process in its unit to restore the regular one."""
    sandbox.give_up_root()
    job = state.read_job(unit)
    if not candidacy.remove_zero_line(job.conf) or os.fork():
        return

    def load_peers() -> Peers:
        return Peers(job.host, state.read_job(unit).members, configuration.read_settings(job.conf))

    # The caller may be waiting for the end of the output.
    null = fs.open_descriptor(os.devnull, os.O_RDWR)
    for descriptor in range(3):
        os.dup2(null, descriptor)
    limits = timeouts.select(job.timeout, configuration.read_settings(job.conf))
    candidacy.resume_when_safe(job.conf, load_peers, limits, int(os.environ["MAINPID"]))


def main(operation: str, unit: str) -> int:
    if operation == "started":
        if path := state.read_state_file(unit, "temporary"):
            state.remove_state_file(unit, "temporary")
            fs.unlink(path)
        resume_candidacy_in_background(unit)
    elif operation == "stopped":
        # systemd sets EXIT_STATUS only if the server process ran.
        if "EXIT_STATUS" in os.environ and state.read_state_file(unit, "stopped") is None:
            Guard(unit).record_shutdown(is_clean=os.environ["EXIT_STATUS"] == "0")
    else:
        if (request := state.consume_start_override_file(unit)) != state.RESTART:
            guard = Guard(unit)
            try:
                if not guard.check_if_safe_to_start(request):
                    return 1
            except LibraryMissing as error:
                guard.report_blocked_start(
                    f"The start guard cannot import redis-py ({error.__cause__}). Install python3-redis."
                )
                return 1
            with contextlib.suppress(OSError):
                state.write_state_file(unit, "report", "\n".join(guard.messages))
        state.remove_state_file(unit, "stopped")
        state.remove_state_file(unit, "blocked")
    return 0


if __name__ == "__main__":
    # Unwind on `systemctl stop`, so that a temporarily promoted replica gets its role back.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    sandbox.switch_user(flavors.USER)
    sys.exit(main(*sys.argv[1:]))
