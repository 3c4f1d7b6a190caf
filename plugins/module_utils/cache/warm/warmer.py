"""Load one key family (keys that share a pattern) into Redis in resumable batches, within rate and memory limits."""

import collections
import time
import typing

from ...host.codes import add_context_to_message, add_default_error_code
from ...redis.connection import ErrorReply
from .commands import (
    SCRIPT,
    EmptyRow,
    InvalidRow,
    MemoryBudget,
    Packer,
    RateLimiter,
    classify_fatal_error,
    compute_min_ttl,
    count_missing_keys,
)
from .slots import Slots
from .sources import Failed, SourceLost, UnreadableRow

BATCH, BATCH_BYTES = 1000, 1 << 18
# After a restart or failover, a family counts as warm if this many leading keys all exist.
WARM_PROBE_KEYS = 1000
# This many leading keys are stored in the checkpoint, and must exist for a run to resume.
CHECKPOINT_KEYS = 20
# Rows between checks for cancellation.
STOP_CHECK_ROWS = 1000
MAX_ERROR_EXAMPLES = 3


class Stopped(Exception):
    """The run was cancelled or timed out."""


def create_progress_report(name):
    """Return the initial progress report, with all counters at zero, for warming a cache key family."""
    counts = dict.fromkeys(("read", "written", "kept", "others", "moved", "empty", "failed"), 0)
    return {"family": name, "state": "waiting", "why": "", **counts, "from": 0, "seconds": 0.0, "wrong": []}


class FamilyWarmer:
    """Loads the keys of one cache key family into Redis.

    `on_report(report)` receives progress, and `stops()` returns a reason to stop, or "".
    """

    def __init__(self, connection, report, family, options, checkpoint=None, on_report=None, stops=None, probe=False):
        self._connection, self.report, self._family = connection, report, family
        self._checkpoint, self._on_report, self._stops, self._probe = checkpoint, on_report, stops, probe
        self._memory, self._pace = MemoryBudget(connection, options["memory"]), RateLimiter(options["rate"])
        self._size = self._pace.compute_batch_size(BATCH)
        self._batch, self._cost, self._bytes = [], 0, 0
        # (command count, source position) of each batch whose replies have not been read.
        self._sent: collections.deque = collections.deque()
        self._saved_at = time.monotonic()
        self._source: typing.Any = None
        self._slots: typing.Any = None
        self._position, self._can_advance, self._first = None, True, []

    def load_source_into_redis(self, source):
        """Load the source's rows into Redis. Return the report, whose `state` and `why` give the outcome."""
        report, began = self.report, time.monotonic()
        report["state"] = "filling"
        try:
            self._source = source
            self._load_rows()
            end = ("done", "")
        except SourceLost as error:
            end = ("interrupted", str(error))
        except Failed as error:
            end = ("failed", str(error))
        except Stopped as error:
            end = ("interrupted", str(error))
        except OSError as error:
            end = ("interrupted", f"[CACHE_WARM_CONNECTION_LOST] the connection to the server was lost ({error})")
        except ErrorReply as error:
            end = classify_fatal_error(str(error)) or (
                "failed",
                f"[CACHE_WARM_COMMAND_REJECTED] Redis rejected a cache warming command: {error}",
            )
        except _FamilyStopped as ended:
            end = ended.args
        finally:
            self._drain_replies()
        self._record_final_state(*end)
        report["seconds"] = round(time.monotonic() - began, 3)
        return report

    def _load_rows(self):
        family, report = self._family, self.report
        self._reconnect_if_idle()
        slots = self._slots = Slots(self._connection)
        script = "" if family["type"] == "string" else self._connection.call("SCRIPT", "LOAD", SCRIPT).decode()
        packer = Packer(family, family["warm"].get("existing", "keep"), script)
        pack, first = packer.encode_row_as_write_command, self._first
        self._raise_if_stopped()
        start = position = self._find_resume_position()
        report["from"] = start[0] if start else 0
        for row, position in self._source.iter_rows(start):  # noqa: B007 - the last one is needed
            report["read"] += 1
            if not report["read"] % STOP_CHECK_ROWS:
                # Check here too, because skipped rows never trigger a send.
                self._raise_if_stopped()
            try:
                if row.__class__ is UnreadableRow:
                    raise InvalidRow(row)
                if slots.divided and not slots.owns_key(packer.build_key_for_row(row)):
                    report["others"] += 1
                    continue
                command, cost = pack(row)
            except EmptyRow:
                report["empty"] += 1
                continue
            except (InvalidRow, UnicodeEncodeError) as error:
                self._record_failure(
                    add_context_to_message(
                        f"row {position[0]}", add_default_error_code("[CACHE_ROW_INVALID_ENCODING]", error)
                    )
                )
                continue
            if len(first) < CHECKPOINT_KEYS:
                first.append(packer.build_key_for_row(row).decode())
            self._batch.append(command)
            self._cost += cost
            self._bytes += len(command)
            if len(self._batch) >= self._size or self._bytes > BATCH_BYTES:
                self._send_batch(position)
        self._send_batch(position)
        self._read_replies()

    def _find_resume_position(self):
        """Return the position in the data source at which an interrupted warming resumes, or None to start over.

        Warming starts over if keys that it wrote earlier are gone, for example after FLUSHDB.
        """
        checkpoints, name = self._checkpoint, self.report["family"]
        if not checkpoints:
            return None
        start = checkpoints.get_resume_position(
            name, self._slots.build_checkpoint_id(self._source), compute_min_ttl(self._family)
        )
        first = checkpoints.get_first_warmed_keys(name) if start else []
        if first and not count_missing_keys(self._connection, first):
            return start
        checkpoints.reset_progress_of_key_family(name)
        return None

    def _reconnect_if_idle(self):
        """Reconnect if the server's `timeout` closed the idle connection during a slow source query."""
        if not self._connection.is_idle():
            return
        self._read_replies()
        checkpoints = self._checkpoint
        if (
            self._connection.reconnect_if_closed()
            and checkpoints
            and self._connection.info("server")["run_id"] != checkpoints.server
        ):
            raise _FamilyStopped(
                "interrupted",
                "[CACHE_WARM_SERVER_RESTARTED] the server restarted; the next run warms the cache from the beginning",
            )

    def _raise_if_stopped(self):
        why = self._stops() if self._stops else ""
        if why:
            raise Stopped(why)

    def _send_batch(self, position):
        """Send the current batch of commands to Redis, then read the replies to the previous batch.

        The server thus works while the next rows are encoded.
        """
        self._raise_if_stopped()
        if self._batch:
            self._reconnect_if_idle()
            if self._memory.needs_memory_usage_refresh(self._cost):
                self._read_replies()
                self._memory.refresh_memory_usage()
            if not self._memory.try_reserve_memory(self._cost):
                raise _FamilyStopped(
                    "full", f"[CACHE_WARM_MEMORY_LIMIT] cache warming stopped at its memory limit: {self._memory.text}"
                )
            count = len(self._batch)
            self._connection.send(b"".join(self._batch))
            self._sent.append((count, position))
            self._batch, self._cost, self._bytes = [], 0, 0
            self._read_replies(left=1)
            self._pace.throttle_after_send(count)
        if time.monotonic() - self._saved_at > 0.5:
            self._save_progress()

    def _read_replies(self, left=0):
        """Read Redis' replies to the pipelined command batches, until at most `left` batches still await replies."""
        while len(self._sent) > left:
            self._count_replies(*self._sent.popleft())
            if self._probe and not self.report["written"] and self.report["kept"] >= WARM_PROBE_KEYS:
                raise _FamilyStopped(
                    "warm",
                    f"[CACHE_ALREADY_WARM] the first {self.report['kept']} keys are already present, so the key "
                    "family is considered warm and its remaining keys are skipped",
                )

    def _drain_replies(self):
        """Read all outstanding pipeline replies, so that the next command does not receive a stale reply."""
        while self._sent:
            try:
                self._count_replies(*self._sent.popleft())
            except _FamilyStopped:
                # The first error has already been reported.
                continue
            except OSError:
                self._sent.clear()

    def _count_replies(self, count, position):
        """Count the written and already present keys in a batch's replies. Raises _FamilyStopped on a fatal error."""
        replies = self._connection.read_replies(count)
        written = replies.count(b"OK") + replies.count(1)
        kept = replies.count(None) + replies.count(0)
        self.report["written"] += written
        self.report["kept"] += kept
        if written + kept < count:
            for reply in replies:
                if isinstance(reply, ErrorReply):
                    self._handle_error_reply(str(reply))
        if self._can_advance:
            self._position = position

    def _handle_error_reply(self, text):
        if self._slots.is_migration_error(text):
            self.report["moved"] += 1
            return
        end = classify_fatal_error(text)
        if end:
            # Later replies are still counted, but the next run resumes before the rejected batch.
            self._can_advance = False
            raise _FamilyStopped(*end)
        self._record_failure(f"[CACHE_WARM_COMMAND_REJECTED] Redis rejected a cache warming command: {text}")
        if self.report["failed"] >= BATCH and not self.report["written"] + self.report["kept"]:
            raise _FamilyStopped("failed", f"[CACHE_WARM_ALL_KEYS_REJECTED] the server rejects every key: {text}")

    def _record_failure(self, text):
        self.report["failed"] += 1
        if len(self.report["wrong"]) < MAX_ERROR_EXAMPLES:
            self.report["wrong"].append(text)

    def _save_progress(self):
        self._saved_at = time.monotonic()
        if self._checkpoint and self._position and getattr(self._source, "is_resumable", True):
            digest = self._slots.build_checkpoint_id(self._source)
            self._checkpoint.save_resume_position(self.report["family"], digest, self._position, self._first)
        if self._on_report:
            self._on_report(self.report)

    def _record_final_state(self, state, why=""):
        """Record the final warming state, and delete the checkpoint unless warming was interrupted."""
        if state == "interrupted":
            self._save_progress()
        elif self._checkpoint:
            self._checkpoint.discard_resume_position(self.report["family"])
        self.report.update(state=state, why=why)


class _FamilyStopped(Exception):
    """Stops the warming of the current cache key family. The arguments are (state, message)."""
