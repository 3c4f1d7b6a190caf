"""Load one key family (keys that share a pattern) into Redis in resumable batches, within rate and memory limits."""

from __future__ import annotations

import collections
import functools
import time
from collections.abc import Callable

from ...host.findings import Finding
from ...redis.connection import Connection, ErrorReply
from ...redis.replies import classify
from . import renewal
from .checkpoint import Checkpoint
from .commands import FATAL_ERRORS, SCRIPT, EmptyRow, InvalidRow, MemoryBudget, Packer, RateLimiter, count_missing_keys
from .slots import Slots
from .sources import Failed, Position, Row, Source, SourceLost
from .spec import Job, Outcome, Report

BATCH, BATCH_BYTES = 1000, 1 << 18
# After a restart or failover, a family counts as warm if this many leading keys all exist.
WARM_PROBE_KEYS = 1000
# This many leading keys are stored in the checkpoint, and must exist for a run to resume.
CHECKPOINT_KEYS = 20
# Rows between checks for cancellation.
STOP_CHECK_ROWS = 1000
MAX_ERROR_EXAMPLES = 3
NO_KEYS = Finding(
    "CACHE_WARM_NO_KEYS", "the source has no row that could be cached", "Correct the family's `warm.sql` or `warm.file`"
)


class _FamilyStopped(Exception):
    """Stops the warming of the current cache key family."""

    def __init__(self, outcome: Outcome) -> None:
        super().__init__(outcome)
        self.outcome = outcome


class FamilyWarmer:
    """Loads the keys of the family that `report` names into Redis, and updates `report`.

    `on_progress()` is called twice a second, and `stops()` returns a reason to stop, or None. With `digests`, existing
    keys are renewed.
    """

    _slots: Slots

    def __init__(
        self,
        connection: Connection,
        job: Job,
        report: Report,
        source: Source,
        checkpoint: Checkpoint,
        on_progress: Callable[[], None] | None = None,
        stops: Callable[[], Finding | None] | None = None,
        probe: bool = False,
        digests: renewal.Digests | None = None,
    ) -> None:
        self._connection, self.report, self._source = connection, report, source
        self._family = job.families[report.family]
        self._checkpoint, self._on_progress, self._stops, self._probe = checkpoint, on_progress, stops, probe
        self._memory, self._pace = MemoryBudget(connection, job.maxmemory_ratio), RateLimiter(job.rate)
        self._size = self._pace.compute_batch_size(BATCH)
        self._digests = digests
        # Set if missing keys were skipped at the memory limit.
        self._full: Outcome | None = None
        # The commands that have not been sent, and their keys.
        self._batch: list[bytes] = []
        self._keys: list[str] = []
        self._cost, self._bytes = 0, 0
        # (command count, keys, source position) of each batch whose replies have not been read.
        self._sent: collections.deque[tuple[int, list[str], Position | None]] = collections.deque()
        self._saved_at = time.monotonic()
        self._position: Position | None = None
        self._can_advance = True
        self._first: list[str] = []

    def run(self) -> None:
        """Load the source's rows into Redis. The report's `state` and `reason` give the outcome."""
        began = time.monotonic()
        self.report.state = "filling"
        try:
            self._load_rows()
            outcome = self._full or self._evaluate_complete_run(time.monotonic() - began)
        except Failed as error:
            outcome = Outcome("interrupted" if isinstance(error, SourceLost) else "failed", error.finding)
        except OSError as error:
            lost = Finding(
                "CACHE_WARM_CONNECTION_LOST",
                f"the connection to the server was lost ({error})",
                "Run cistern.core.cache_warm when the primary is available",
            )
            outcome = Outcome("interrupted", lost)
        except ErrorReply as error:
            outcome = FATAL_ERRORS.get(classify(error)) or Outcome("failed", _describe_rejection(str(error)))
        except _FamilyStopped as stopped:
            outcome = stopped.outcome
        finally:
            self._drain_replies()
        self._record_outcome(outcome)
        self.report.seconds = round(time.monotonic() - began, 3)

    def _evaluate_complete_run(self, seconds: float) -> Outcome:
        report, ttl = self.report, self._family.shortest_ttl
        # In Redis Cluster, all keys of a small family may belong to other nodes.
        is_elsewhere = report.others and not report.failed + report.moved
        if not (report.processed or report.resumed_at or is_elsewhere):
            return Outcome("failed", NO_KEYS)
        if self._digests and seconds > ttl:
            problem = f"the run took longer than the shortest TTL ({ttl:g} s), so keys expire between runs"
            remedy = "Raise `ttl` or cache_warm_rate, or warm fewer keys"
            return Outcome("failed", Finding("CACHE_WARM_TOO_SLOW", problem, remedy))
        return Outcome("done")

    def _load_rows(self) -> None:
        report = self.report
        self._reconnect_if_idle()
        slots = self._slots = Slots(self._connection)
        packer, pack = self._prepare_commands()
        first, digests = self._first, self._digests
        self._raise_if_stopped()
        # A resumed run would not renew the keys of the first rows.
        start = position = None if digests else self._find_resume_position()
        report.resumed_at = start[0] if start else 0
        for row, position in self._source.iter_rows(start):
            report.read += 1
            if not report.read % STOP_CHECK_ROWS:
                # Check here too, because skipped rows never trigger a send.
                self._raise_if_stopped()
            try:
                if isinstance(row, Finding):
                    raise InvalidRow(row)
                key = packer.build_key_for_row(row)
                if slots.divided and row.get("value") is not None and not slots.owns_key(key):
                    report.others += 1
                    continue
                command, cost = pack(key, row)
            except EmptyRow:
                report.empty += 1
                continue
            except (InvalidRow, UnicodeEncodeError) as error:
                self._record_failure(
                    Finding.from_error("CACHE_ROW_INVALID_ENCODING", error).about(f"row {position[0]}")
                )
                continue
            self._keys.append(key.decode())
            if len(first) < CHECKPOINT_KEYS:
                first.append(key.decode())
            self._batch.append(command)
            self._cost += cost
            self._bytes += len(command)
            if len(self._batch) >= self._size or self._bytes > BATCH_BYTES:
                self._send_batch(position)
        self._send_batch(position)
        self._read_replies()

    def _prepare_commands(self) -> tuple[Packer, Callable[[bytes, Row], tuple[bytes, int]]]:
        """Load the Lua script, if one is needed. Return the packer and its method that encodes a row."""
        family, digests = self._family, self._digests
        script = renewal.SCRIPT if digests else "" if family.type == "string" else SCRIPT
        packer = Packer(family, script and self._connection.call("SCRIPT", "LOAD", script).decode())
        if not digests:
            return packer, packer.encode_row_as_write_command
        digests.load(self._connection)
        return packer, functools.partial(packer.encode_row_as_renewal, recorded=digests.present)

    def _find_resume_position(self) -> Position | None:
        """Return the position in the data source at which an interrupted warming resumes, or None to start over.

        Warming starts over if keys that it wrote earlier are gone, for example after FLUSHDB.
        """
        checkpoint, name = self._checkpoint, self.report.family
        digest = self._slots.build_checkpoint_id(self._source)
        start = checkpoint.get_resume_position(name, digest, self._family.shortest_ttl)
        first = checkpoint.get_first_warmed_keys(name) if start else []
        if first and not count_missing_keys(self._connection, first):
            return start
        checkpoint.reset_progress_of_key_family(name)
        return None

    def _reconnect_if_idle(self) -> None:
        """Reconnect if the server's `timeout` closed the idle connection during a slow source query."""
        if not self._connection.is_idle():
            return
        self._read_replies()
        if (
            self._connection.reconnect_if_closed()
            and self._connection.info("server").get_text("run_id") != self._checkpoint.server
        ):
            restarted = Finding(
                "CACHE_WARM_SERVER_RESTARTED", "the server restarted; the next run warms the cache from the beginning"
            )
            raise _FamilyStopped(Outcome("interrupted", restarted))

    def _raise_if_stopped(self) -> None:
        if self._stops and (reason := self._stops()):
            raise _FamilyStopped(Outcome("interrupted", reason))

    def _send_batch(self, position: Position | None) -> None:
        """Send the current batch of commands to Redis, then read the replies to the previous batch.

        The server thus works while the next rows are encoded.
        """
        self._raise_if_stopped()
        if self._batch:
            self._reconnect_if_idle()
            self._enforce_memory_limit()
            count = len(self._batch)
            self._connection.send(b"".join(self._batch))
            self._sent.append((count, self._keys, position))
            self._batch, self._keys, self._cost, self._bytes = [], [], 0, 0
            self._read_replies(left=1)
            self._pace.throttle_after_send(count)
        if time.monotonic() - self._saved_at > 0.5:
            self._save_progress()

    def _enforce_memory_limit(self) -> None:
        """At the memory limit, reduce the batch to the keys that exist."""
        if not self._cost:
            return
        if self._memory.needs_memory_usage_refresh(self._cost):
            self._read_replies()
            self._memory.refresh_memory_usage(self._cost)
        if self._memory.try_reserve_memory(self._cost):
            return
        existing = set(renewal.select_existing(self._connection, self._keys))
        if existing.issuperset(self._keys):
            return
        problem = f"cache warming stopped at its memory limit: {self._memory.text}"
        remedy = "Raise maxmemory or cache_warm_maxmemory_ratio, or warm fewer keys"
        self._full = Outcome("full", Finding("CACHE_WARM_MEMORY_LIMIT", problem, remedy))
        self._batch = [command for key, command in zip(self._keys, self._batch) if key in existing]
        self._keys = [key for key in self._keys if key in existing]

    def _read_replies(self, left: int = 0) -> None:
        """Read Redis' replies to the pipelined command batches, until at most `left` batches still await replies."""
        while len(self._sent) > left:
            self._count_replies(*self._sent.popleft())
            if self._probe and not (self.report.written or self._full) and self.report.kept >= WARM_PROBE_KEYS:
                present = Finding.step(
                    "CACHE_ALREADY_WARM",
                    f"the first {self.report.kept} keys are already present, so the key family is considered warm and "
                    "its remaining keys are skipped",
                )
                raise _FamilyStopped(Outcome("warm", present))

    def _drain_replies(self) -> None:
        """Read all outstanding pipeline replies, so that the next command does not receive a stale reply."""
        while self._sent:
            try:
                self._count_replies(*self._sent.popleft())
            except _FamilyStopped:
                # The first error has already been reported.
                continue
            except OSError:
                self._sent.clear()

    def _count_replies(self, count: int, keys: list[str], position: Position | None) -> None:
        """Count the written and already present keys in a batch's replies. Raises _FamilyStopped on a fatal error."""
        replies, report, before = self._connection.read_replies(count), self.report, self.report.processed
        if self._digests:
            actions = self._digests.record(keys, replies)
            report.written += actions.count(renewal.Action.WRITTEN)
            report.kept += actions.count(renewal.Action.KEPT)
            report.renewed += actions.count(renewal.Action.RENEWED)
            report.invalidated += actions.count(renewal.Action.INVALIDATED)
        else:
            report.written += replies.count(b"OK") + replies.count(1)
            report.kept += replies.count(None) + replies.count(0)
        if report.processed - before < count:
            for reply in replies:
                if isinstance(reply, ErrorReply):
                    self._handle_error_reply(str(reply))
        if self._can_advance:
            self._position = position

    def _handle_error_reply(self, text: str) -> None:
        if self._slots.is_migration_error(text):
            self.report.moved += 1
            return
        if outcome := FATAL_ERRORS.get(classify(text)):
            # Later replies are still counted, but the next run resumes before the rejected batch.
            self._can_advance = False
            raise _FamilyStopped(outcome)
        self._record_failure(_describe_rejection(text))
        if self.report.failed >= BATCH and not self.report.processed:
            rejected = Finding("CACHE_WARM_ALL_KEYS_REJECTED", f"the server rejects every key: {text}")
            raise _FamilyStopped(Outcome("failed", rejected))

    def _record_failure(self, error: Finding) -> None:
        self.report.failed += 1
        if len(self.report.errors) < MAX_ERROR_EXAMPLES:
            self.report.errors.append(error)

    def _save_progress(self) -> None:
        self._saved_at = time.monotonic()
        if self._position and self._source.is_resumable and not self._digests:
            digest = self._slots.build_checkpoint_id(self._source)
            self._checkpoint.save_resume_position(self.report.family, digest, self._position, self._first)
        if self._on_progress:
            self._on_progress()

    def _record_outcome(self, outcome: Outcome) -> None:
        """Record the final warming state, and delete the checkpoint unless warming was interrupted."""
        if outcome.state == "interrupted":
            self._save_progress()
        else:
            self._checkpoint.discard_resume_position(self.report.family)
        if self._digests:
            self._digests.save(is_complete=outcome.state == "done")
        self.report.state, self.report.reason = outcome.state, outcome.reason


def _describe_rejection(reply: str) -> Finding:
    return Finding("CACHE_WARM_COMMAND_REJECTED", f"Redis rejected a cache warming command: {reply}")
