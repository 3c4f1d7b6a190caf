"""Cache warming: converting rows to commands, resuming, error handling, the module, and request validation."""

import dataclasses
import functools
import json
import os
import random
import re
from unittest import mock

import pytest
from ansible_collections.cistern.core.plugins.action import cache_warm as cache_warm_action
from ansible_collections.cistern.core.plugins.module_utils.cache.policy import Family, Policy, Warming
from ansible_collections.cistern.core.plugins.module_utils.cache.warm import checkpoint, sources, watch
from ansible_collections.cistern.core.plugins.module_utils.cache.warm import commands as values
from ansible_collections.cistern.core.plugins.module_utils.cache.warm import describe as cache_warm_report
from ansible_collections.cistern.core.plugins.module_utils.cache.warm import job as warm_job
from ansible_collections.cistern.core.plugins.module_utils.cache.warm import program as warm_program
from ansible_collections.cistern.core.plugins.module_utils.cache.warm import warmer as warm
from ansible_collections.cistern.core.plugins.module_utils.cache.warm import worker as warm_worker
from ansible_collections.cistern.core.plugins.module_utils.cache.warm.spec import (
    Database,
    Estimate,
    Job,
    JobResult,
    Report,
)
from ansible_collections.cistern.core.plugins.module_utils.host import records
from ansible_collections.cistern.core.plugins.module_utils.host.findings import Finding
from ansible_collections.cistern.core.plugins.module_utils.redis import connection
from ansible_collections.cistern.core.plugins.module_utils.redis.connection import Connection, pack_command, socket
from ansible_collections.cistern.core.plugins.plugin_utils.cache import acl_rules, deployments
from local_host import ModuleFailed, run_module
from messages import Message, raises

DATABASE = Database("db1", "5432", "chat", "reader", "require", 300)
LOST, ENOUGH = Finding("SOURCE_LOST", "lost"), Finding("RUN_STOPPED", "enough")


def family(**more):
    usual = {"key": "user_profile:{user_id}", "type": "string", "ttl": 100, "jitter": 10, "warm": {}}
    return records.load(Family, {**usual, **more})


def build_job(families, **more):
    job = Job("cache", "redis", "here", 6379, families, "/data", rate=0, maxmemory_ratio=0.9, timeout=3600)
    return dataclasses.replace(job, **more)


def pack(row, existing="keep", chance=lambda: 0.5, **more):
    packer = values.Packer(family(warm={"existing": existing}, **more), "sha", chance)
    return packer.encode_row_as_write_command(packer.build_key_for_row(row), row)[0]


# -- Rows and commands


@pytest.mark.parametrize(
    ("value", "text"), [("ä", "ä"), (7, "7"), ({"a": [1, "ü"]}, '{"a":[1,"ü"]}'), (True, "true"), ("", "")]
)
def test_cache_warming_writes_a_string_with_set_nx(value, text):
    assert pack({"user_id": 7, "value": value}) == pack_command("SET", "user_profile:7", text, "PX", 95000, "NX")


def test_cache_warming_overwrites_existing_keys_if_configured_to_replace_them():
    assert pack({"user_id": 7, "value": "x"}, "replace") == pack_command("SET", "user_profile:7", "x", "PX", 95000)


@pytest.mark.parametrize(
    ("kind", "value", "words"),
    [
        ("hash", {"a": 1, "b": {"c": 2}}, ["HSET", 95000, "a", "1", "b", '{"c":2}']),
        ("list", '["b", "a"]', ["RPUSH", 95000, "b", "a"]),
        ("set", ["a"], ["SADD", 95000, "a"]),
        ("zset", {"a": 1.5}, ["ZADD", 95000, "1.5", "a"]),
    ],
)
def test_cache_warming_writes_a_collection_atomically_with_a_lua_script(kind, value, words):
    expected = pack_command("EVALSHA", "sha", 1, "user_profile:7", "keep", *words)
    assert pack({"user_id": 7, "value": value}, type=kind) == expected


@pytest.mark.parametrize(
    ("row", "more", "error_message"),
    [
        ({"value": "x"}, {}, ["CACHE_ROW_COLUMN_MISSING", "user_id"]),
        ({"user_id": 7}, {}, ["CACHE_ROW_COLUMN_MISSING"]),
        ({"user_id": "a:b", "value": "x"}, {}, ["CACHE_ROW_KEY_INVALID", "user_id"]),
        ({"user_id": "", "value": "x"}, {}, ["CACHE_ROW_KEY_INVALID", "user_id"]),
        ({"user_id": None, "value": "x"}, {}, ["CACHE_ROW_KEY_WRONG_TYPE", "user_id"]),
        ({"user_id": True, "value": "x"}, {}, ["CACHE_ROW_KEY_WRONG_TYPE", "user_id"]),
        ({"user_id": 7, "value": "{"}, {"type": "hash"}, ["CACHE_ROW_VALUE_INVALID_JSON"]),
        ({"user_id": 7, "value": ["a"]}, {"type": "hash"}, ["CACHE_ROW_VALUE_NOT_OBJECT"]),
        ({"user_id": 7, "value": {"a": 1}}, {"type": "list"}, ["CACHE_ROW_VALUE_NOT_ARRAY"]),
        ({"user_id": 7, "value": {"a": "b"}}, {"type": "zset"}, ["CACHE_ROW_SCORE_INVALID"]),
    ],
)
def test_cache_warming_rejects_a_source_row_that_cannot_be_converted_to_a_key(row, more, error_message):
    with raises(values.InvalidRow, *error_message):
        pack(row, **more)


@pytest.mark.parametrize(("value", "kind"), [(None, "string"), ([], "list"), ("{}", "hash")])
def test_cache_warming_skips_row_with_an_empty_value(value, kind):
    with pytest.raises(values.EmptyRow):
        pack({"user_id": 7, "value": value}, type=kind)


def test_key_is_built_from_all_placeholder_columns():
    row = {"user1": 7, "user2": "b", "limit": 50, "offset": 0, "value": "x"}
    key = "conversation:{user1}:{user2}:messages:{limit}:{offset}"
    assert values.Packer(family(key=key)).build_key_for_row(row) == b"conversation:7:b:messages:50:0"


def test_ttl_jitter_is_uniformly_distributed():
    packer = values.Packer(family(jitter=50), chance=random.Random(7).random)
    ttls = [packer.compute_jittered_ttl_ms() for _each in range(10_000)]
    assert 50_000 <= min(ttls) < 50_100 and 99_900 < max(ttls) <= 100_000
    assert abs(sum(ttls) / len(ttls) - 75_000) < 500
    assert values.Packer(family(jitter=0)).compute_jittered_ttl_ms() == 100_000


@pytest.mark.parametrize(("every", "shortest"), [("", 50), ("10s", 50), ("0.5min", 75), ("83s", 100)])
def test_jitter_does_not_let_a_scheduled_key_expire_before_its_renewal(every, shortest):
    packer = values.Packer(family(jitter=50, warm={"every": every}), chance=lambda: 1)
    assert packer.compute_jittered_ttl_ms() == shortest * 1000


def test_estimated_redis_memory_for_a_row_is_larger_than_the_command_that_writes_it():
    for kind, value in (("string", "x" * 1000), ("hash", {str(n): "x" * 10 for n in range(100)})):
        command, cost = values.Packer(family(type=kind), script="sha").encode_row_as_write_command(
            b"user_profile:7", {"value": value}
        )
        assert cost > len(command)


# -- Rate limit


def test_cache_warming_rate_limit_does_not_burst_after_a_pause():
    now = [0.0]
    pace = values.RateLimiter(1000, lambda: now[0], lambda seconds: now.__setitem__(0, now[0] + seconds))
    assert pace.compute_batch_size() == 100
    for _each in range(20):
        pace.throttle_after_send(100)
    assert now[0] == pytest.approx(2)
    now[0] += 60
    for _each in range(10):
        pace.throttle_after_send(100)
    assert now[0] >= 62 + 0.8
    assert values.RateLimiter(0).compute_batch_size() == 1000


# -- Checkpoints


def test_warming_checkpoint_is_ignored_after_a_source_change_or_redis_restart_or_key_expiry(tmp_path):
    now = [1000.0]
    checkpoints = checkpoint.Checkpoint(tmp_path / "checkpoint.json", "one", lambda: now[0])
    assert checkpoints.get_resume_position("message", "a", 300) is None
    checkpoints.save_resume_position("message", "a", (7, 90))
    now[0] = 1200
    checkpoints.save_resume_position("message", "a", (9, 120))
    assert checkpoints.get_resume_position("message", "a", 300) == (9, 120)
    assert checkpoints.get_resume_position("message", "b", 300) is None, "another source"
    other = checkpoint.Checkpoint(tmp_path / "checkpoint.json", "two", lambda: now[0])
    assert other.get_resume_position("message", "a", 300) is None, "the server has restarted"
    now[0] = 1301
    assert checkpoints.get_resume_position("message", "a", 300) is None, "the first keys have expired"
    checkpoints.discard_resume_position("message")
    checkpoints.discard_resume_position("message")
    assert json.loads((tmp_path / "checkpoint.json").read_text()) == {}
    checkpoints.reset_progress_of_key_family("message")
    now[0] = 1400
    checkpoints.save_resume_position("message", "a", (7, 90))
    assert json.loads((tmp_path / "checkpoint.json").read_text())["message"]["began"] == 1301


def test_data_file_may_have_a_byte_order_mark_and_windows_line_ends(tmp_path):
    path = tmp_path / "rows.jsonl"
    path.write_bytes('{"a": "ä"}\r\n'.encode("utf-8-sig") + '{"a": "ä"}\r\n'.encode("latin-1") + b'{"a": 1}')
    rows = [row for row, _position in sources.File(path).iter_rows()]
    assert rows == [{"a": "ä"}, Message("CACHE_ROW_INVALID_JSON"), {"a": 1}]


def test_line_of_a_data_file_must_contain_only_one_row(tmp_path):
    path = tmp_path / "rows.jsonl"
    path.write_text('{"a": 1} {"a": 2}\n\t{"a": 3} \n')
    assert [row for row, _position in sources.File(path).iter_rows()] == [Message("CACHE_ROW_INVALID_JSON"), {"a": 3}]


def test_cache_warming_from_a_file_resumes_after_the_last_processed_row(tmp_path):
    path = tmp_path / "rows.jsonl"
    path.write_text('{"a": 1}\n\nno json\n[1]\n{"a": "ä"}\n', encoding="utf-8")
    source = sources.File(path)
    found = list(source.iter_rows())
    assert source.count_rows() == (4, True)
    assert [position[0] for _row, position in found] == [1, 3, 4, 5]
    assert [row for row, _ in found[:3]] == [
        {"a": 1},
        Message("CACHE_ROW_INVALID_JSON"),
        Message("CACHE_ROW_NOT_OBJECT"),
    ]
    assert list(source.iter_rows(found[2][1])) == found[3:]


def query(sql, **more):
    return sources.Query(family().key, Warming(sql, **more), DATABASE)


@pytest.mark.parametrize(
    ("sql", "can_resume"),
    [
        ("SELECT 1 ORDER\n by 1", True),
        ("SELECT 1", False),
        ("SELECT a, json_agg(b ORDER BY b) AS value FROM t GROUP BY a", False),
        ("SELECT a, json_agg(b ORDER BY b) AS value FROM t GROUP BY a ORDER BY lower(a), (b) DESC LIMIT 5", True),
        ("WITH x AS (SELECT a FROM t ORDER BY a) SELECT a, 1 AS value FROM x", False),
        ("SELECT a FROM (SELECT a FROM t ORDER BY a) x", False),
        ("SELECT a, rank() OVER (PARTITION BY (b) ORDER BY c) AS value FROM t", False),
        ("(SELECT a FROM t ORDER BY a) UNION ALL SELECT b FROM u", False),
        ("SELECT ' ORDER BY ', 'it''s' AS value FROM t", False),
        ("SELECT ')' AS value FROM t WHERE a IN (SELECT ')' ORDER BY 1)", False),
        ("SELECT '(' AS value FROM t ORDER BY a", True),
        ("SELECT E'\\' ORDER BY ' AS value FROM t", False),
        ("SELECT 'a\\' AS value FROM t ORDER BY 'a'", True),
        ('SELECT a AS "x ORDER BY y" FROM t', False),
        ("SELECT $x$ ORDER BY $$ $x$ AS value FROM t", False),
        ("SELECT 1 AS value FROM t -- ORDER BY a", False),
        ("SELECT 1 AS value FROM t /* ORDER BY a */", False),
        ("SELECT 1 AS value FROM t /* /* */ ORDER BY a */", False),
        ("SELECT 1 AS value FROM t ORDER /* as ever */ BY a", True),
        ("SELECT 1 AS value FROM t WHERE a = %(a)s ORDER BY a;", True),
    ],
)
def test_cache_warming_can_resume_a_query_only_if_it_has_a_top_level_order_by(sql, can_resume):
    assert query(sql).is_resumable == can_resume


def test_checksum_of_a_warming_source_depends_on_the_query_and_its_parameters():
    one = query("SELECT 1", parameters={"a": 1})
    assert one.digest == query("SELECT 1", parameters={"a": 1}).digest
    assert one.digest != query("SELECT 1", parameters={"a": 2}).digest != query("SELECT 2", parameters={"a": 2}).digest


def test_query_with_trailing_comment_is_wrapped_as_a_subquery():
    text = query("SELECT user_id, value FROM users -- all;").text
    assert text == 'SELECT q."user_id"::text, q."value"::text FROM (\nSELECT user_id, value FROM users -- all\n) q'


# -- Restart and failover detection


@pytest.mark.parametrize(
    ("before", "now", "event"),
    [
        ({}, ("a", True), None),
        (("a", True), ("b", True), "restart"),
        (("a", False), ("a", True), "failover"),
        (("a", False), ("b", True), "failover"),
        (("a", True), ("a", False), None),
        (("a", True), ("b", False), None),
    ],
)
def test_detects_restart_or_failover_from_run_id_and_role(before, now, event):
    shape = lambda state: watch.ServerState(*state) if state else None  # noqa: E731
    assert watch.detect_restart_or_failover(shape(before), shape(now)) == event


def test_failed_warming_after_a_restart_is_repeated_with_growing_delays(tmp_path, monkeypatch):
    now, attempts = [0], []

    def poll(*_):
        for now[0] in range(0, 200, 2):
            yield now[0]

    def fill(_trigger, names):
        attempts.append(now[0])
        return [] if len(attempts) == 4 else names

    checkpoint.write_record(tmp_path / "seen.json", watch.ServerState("before", True))
    monkeypatch.setattr(watch.wait, "poll", poll)
    monkeypatch.setattr(watch, "time", mock.Mock(monotonic=lambda: now[0]))
    with mock.patch.object(socket, "create_connection", Server(None).accept):
        watch.watch_for_restart_or_failover(build_job({"a": family(warm={"after": ["restart"]})}), tmp_path, fill, bool)
    assert attempts == [0, 10, 30, 70]


def test_watcher_repeats_only_the_failed_families_until_the_next_restart(tmp_path, monkeypatch):
    server, now, attempts = Server(lambda _number: b"+OK"), [0], []

    def poll(*_):
        for now[0] in range(0, 100, 2):
            server.run_id = "one" if now[0] < 20 else "two"
            yield now[0]

    def open_source(_job, name):
        attempts.append((now[0], name))
        return Rows(1 if name == "good" or now[0] >= 30 else 0)

    job = build_job({name: family(warm={"after": ["restart"], "existing": "replace"}) for name in ("good", "empty")})
    checkpoint.write_record(tmp_path / "seen.json", watch.ServerState("before", True))
    monkeypatch.setattr(watch, "wait", mock.Mock(poll=poll))
    monkeypatch.setattr(watch, "time", mock.Mock(monotonic=lambda: now[0]))
    monkeypatch.setattr(sources, "open_row_source", open_source)
    monkeypatch.setattr(warm_program, "read_job_config", lambda: (job, os.fspath(tmp_path)))
    monkeypatch.setattr(warm_program, "Signals", lambda: mock.Mock(stops=False))
    with mock.patch.object(socket, "create_connection", server.accept):
        warm_program.warm_cache_after_restart_or_failover()
    assert attempts == [(0, "good"), (0, "empty"), (10, "empty"), (20, "good"), (20, "empty"), (30, "empty")]


# -- Server replies


class Server:
    """A fake server. `replies(n)` is the reply to the nth write, and `info` has the fields of INFO.

    Replies stay in the socket until they are read, so an unread reply is mistaken for that of the next command.
    """

    def __init__(self, replies, info=None):
        self.replies, self.info = replies, info or {"maxmemory": "0", "used_memory": "1"}
        self.sent, self.keys, self.run_id, self.sockets, self.handlers = 0, set(), "one", [], {}

    def accept(self, *_, **_more):
        self.sockets.append(FakeSocket(self))
        return self.sockets[-1]

    def answer(self, words):
        operation = words[0].decode()
        if operation in self.handlers:
            return self.handlers[operation](words)
        if operation in ("SET", "EVALSHA"):
            self.sent += 1
            reply = self.replies(self.sent - 1)
            if reply[:1] != b"-":
                self.keys.add(words[1 if operation == "SET" else 3])
            return reply
        if operation == "INFO":
            fields = {"run_id": self.run_id, "evicted_keys": "0", **self.info}
            return bulk("".join(f"{name}:{value}\r\n" for name, value in fields.items()).encode())
        if operation == "EXISTS":
            return b":%d" % sum(word in self.keys for word in words[1:])
        return {"PING": b"+PONG", "ROLE": b"*1\r\n" + bulk(b"master"), "SCRIPT": bulk(b"sha")}[operation]


def bulk(text):
    return b"$%d\r\n%b" % (len(text), text)


class FakeSocket:
    """A fake socket connected to a Server."""

    def __init__(self, server):
        self.server, self.unread, self.closed, self.gone = server, b"", False, False

    def setsockopt(self, *_):
        pass

    settimeout = setsockopt

    def sendall(self, commands):
        if self.closed or self.gone:
            raise BrokenPipeError("closed")
        words, at, answers = commands.split(b"\r\n"), 0, []
        while words[at]:
            until = at + 1 + 2 * int(words[at][1:])
            answers.append(self.server.answer(words[at + 2 : until : 2]))
            at = until
        self.unread += b"".join(answer + b"\r\n" for answer in answers)

    def recv(self, size):
        if self.closed or (self.gone and not self.unread):
            return b""
        assert self.unread, "recv() would block forever"
        piece, self.unread = self.unread[:size], self.unread[size:]
        return piece

    def close(self):
        self.closed = True


def write_rows(path, rows):
    path.write_text("".join(f'{{"user_id": {n}, "value": "x"}}\n' for n in range(rows)), encoding="utf-8")
    return path


def warm_family(tmp_path, replies, rows=2500, info=None, source=None, server=None, **more):
    source = source or sources.File(write_rows(tmp_path / "rows.jsonl", rows))
    server, checkpoints = server or Server(replies, info), checkpoint.Checkpoint(tmp_path / "checkpoint.json")
    report = Report("user_profile")
    with mock.patch.object(socket, "create_connection", server.accept):
        connection = Connection("here", 6379)
        warm.FamilyWarmer(connection, build_job({"user_profile": family()}), report, source, checkpoints, **more).run()
        if not server.sockets[-1].closed:
            assert connection.call("PING") == b"PONG", "an unread reply was left on the connection"
    return server, checkpoints, report


def run(tmp_path, server, families, sources_of=None, **more):
    """Run a warming job. `families` is {name: row source}."""
    job = build_job(**{"families": {name: family() for name in families}, **more.pop("job", {})})
    found = iter(families.values())
    with (
        mock.patch.object(connection.socket, "create_connection", server.accept),
        mock.patch.object(sources, "open_row_source", lambda *_: next(found)),
    ):
        return warm_job.warm_all_key_families(job, os.fspath(tmp_path), **more)


class Rows:
    """A source of `count` rows that then raises `error`. `meanwhile` is {row number: callback}."""

    digest, is_resumable = "rows", True

    def __init__(self, count, error=None, meanwhile=None):
        self.size, self.error, self.meanwhile = count, error, meanwhile or {}

    def iter_rows(self, position=None):
        for number in range(position[0] if position else 0, self.size):
            self.meanwhile.get(number, int)()
            yield {"user_id": number, "value": "x"}, (number + 1,)
        if self.error:
            raise self.error


def test_cache_warming_counts_keys_that_were_written_or_already_existed_or_failed(tmp_path):
    answers = [b"+OK", b"$-1", b"-WRONGTYPE no", b"+OK"]
    _server, _checkpoints, report = warm_family(tmp_path, lambda number: answers[number % 4], 400)
    assert (report.written, report.kept, report.failed, report.state) == (200, 100, 100, "done")
    assert cache_warm_report.describe_result(report) == Message(
        "CACHE_WARM_FAMILY", ["user_profile", 400, 200, 100, 100]
    )


@pytest.mark.parametrize(
    ("answer", "state", "code"),
    [
        (b"-READONLY You can't write against a read only replica.", "interrupted", "CACHE_WARM_PRIMARY_DEMOTED"),
        (b"-OOM command not allowed", "full", "CACHE_WARM_OUT_OF_MEMORY"),
        (b"-NOPERM this user has no permissions", "failed", "CACHE_WARM_PERMISSION_DENIED"),
        (b"-ERR no idea", "failed", "CACHE_WARM_ALL_KEYS_REJECTED"),
    ],
)
def test_warming_stops_on_fatal_server_errors(tmp_path, answer, state, code):
    server, _checkpoints, report = warm_family(tmp_path, lambda _number: answer, 5000)
    assert report.state == state and server.sent < 5000 and report.reason == Message(code)


SCRIPT_ERROR = b"-ERR Error running script (call to f_0a1b): @user_script:9: @user_script: 9: "


@pytest.mark.parametrize(
    ("answer", "state"),
    [
        (SCRIPT_ERROR + b"-READONLY You can't write against a read only replica.", "interrupted"),
        (SCRIPT_ERROR + b"-OOM command not allowed when used memory > 'maxmemory'.", "full"),
        (SCRIPT_ERROR + b"-NOREPLICAS Not enough good replicas to write.", "interrupted"),
        (SCRIPT_ERROR + b"-MISCONF Errors writing to the AOF file: No space left on device", "failed"),
        (SCRIPT_ERROR + b"-WRONGTYPE Operation against a key", "done"),
    ],
)
def test_warming_stops_on_fatal_errors_wrapped_in_redis_6_script_errors(tmp_path, answer, state):
    server = Server(lambda number: answer if number >= 500 else b":1")
    families = {"one": family(type="hash")}
    source = Rows(0)
    source.iter_rows = lambda _position: (({"user_id": n, "value": {"a": 1}}, (n + 1,)) for n in range(5000))
    [report] = run(tmp_path, server, {"one": source}, job={"families": families}).reports
    assert report.state == state and (state == "done") == (server.sent == 5000)


def test_interrupted_warming_resumes_from_its_checkpoint(tmp_path):
    calls = []
    server, checkpoints, report = warm_family(
        tmp_path, lambda _number: b"+OK", 5000, stops=lambda: ENOUGH if len(calls.append(1) or calls) > 3 else None
    )
    assert (report.state, report.reason) == ("interrupted", ENOUGH)
    assert 0 < report.written == server.sent < 5000
    resumed_at = server.sent
    assert (
        checkpoints.get_resume_position("user_profile", sources.File(tmp_path / "rows.jsonl").digest, 90)[0]
        == resumed_at
    )
    server, _checkpoints, report = warm_family(tmp_path, None, 5000, server=server)
    assert (report.state, report.written, report.resumed_at) == ("done", 5000 - resumed_at, resumed_at)


@pytest.mark.parametrize(
    ("change_server", "resumed_at"),
    [
        (lambda server: None, 3000),
        (lambda server: server.keys.clear(), 0),
        (lambda server: server.keys.discard(b"user_profile:3"), 0),
        (lambda server: setattr(server, "run_id", "two"), 0),
    ],
)
def test_cache_warming_starts_over_if_the_keys_it_already_wrote_are_gone(tmp_path, change_server, resumed_at):
    server, source = Server(lambda _number: b"+OK"), Rows(3500, sources.SourceLost(LOST))
    run(tmp_path, server, {"one": source})
    change_server(server)
    source.error = None
    [report] = run(tmp_path, server, {"one": source}).reports
    assert (report.state, report.resumed_at, report.read) == ("done", resumed_at, 3500 - resumed_at)


def test_warming_checkpoint_expires_when_the_shortest_ttl_of_the_written_keys_has_passed(tmp_path, monkeypatch):
    """A TTL of 100 s with 10% jitter gives 90 s, counted from the start of warming, not from the first checkpoint."""
    server, source, now = Server(lambda _number: b"+OK"), Rows(3500, sources.SourceLost(LOST)), [1000.0]
    checkpoints = functools.partial(checkpoint.Checkpoint, now=lambda: now[0])
    monkeypatch.setattr(checkpoint, "Checkpoint", checkpoints)
    source.meanwhile = {3400: lambda: now.__setitem__(0, 1060.0)}
    for at, resumed_at in ((1089, 3000), (1091, 0)):
        (tmp_path / "family-one.checkpoint").unlink(missing_ok=True)
        now[0] = 1000.0
        run(tmp_path, server, {"one": source})
        now[0] = at
        assert run(tmp_path, server, {"one": Rows(3600)}).reports[0].resumed_at == resumed_at


def test_warming_checkpoint_file_is_readable_only_by_its_owner(tmp_path):
    """It contains key names, which can be session tokens."""
    run(tmp_path, Server(lambda _number: b"+OK"), {"one": Rows(3500, sources.SourceLost(LOST))})
    path = tmp_path / "family-one.checkpoint"
    assert "user_profile:0" in path.read_text() and path.stat().st_mode & 0o777 == 0o600


def test_warming_stops_at_the_memory_limit(tmp_path):
    info = {"maxmemory": str(100 << 20), "used_memory": str(90 << 20)}
    server, _checkpoints, report = warm_family(tmp_path, lambda _number: b"+OK", info=info)
    assert report.state == "full" and server.sent == 0
    assert report.reason == Message("CACHE_WARM_MEMORY_LIMIT", "cache_warm_maxmemory_ratio", 0.9)
    info["used_memory"] = str(80 << 20)
    assert warm_family(tmp_path, lambda _number: b"+OK", info=info)[2].state == "done"


def test_warming_after_failover_skips_a_key_family_that_is_already_cached(tmp_path):
    server, _checkpoints, report = warm_family(tmp_path, lambda _number: b"$-1", 50_000, probe=True)
    assert report.state == "warm" and server.sent <= 3000
    assert warm_family(tmp_path, lambda number: b"+OK" if number == 7 else b"$-1", 5000, probe=True)[2].state == "done"


def test_warming_reads_all_pending_redis_replies_before_starting_the_next_key_family(tmp_path):
    server = Server(lambda number: b"$-1" if number < 5000 else b"+OK")
    result = run(tmp_path, server, {"one": Rows(50_000), "two": Rows(10)}, probe=True)
    one, two = result.reports
    assert (one.state, one.kept) == ("warm", server.sent - 10), "every command sent must be counted"
    assert (two.state, two.kept, result.evicted) == ("done", 10, 0)


@pytest.mark.parametrize(
    ("error", "state", "mark"),
    [(sources.SourceLost(LOST), "interrupted", (3000,)), (sources.Failed(LOST), "failed", None)],
)
def test_warming_reads_all_pending_redis_replies_after_the_data_source_fails(tmp_path, error, state, mark):
    server = Server(lambda _number: b"+OK")
    result = run(tmp_path, server, {"one": Rows(3500, error)})
    [report] = result.reports
    assert (report.state, report.written, result.evicted) == (state, 3000, 0)
    saved = checkpoint.read_record(tmp_path / "family-one.checkpoint", dict[str, checkpoint.Progress])
    assert (saved["one"].position if saved else None) == mark


def test_redis_persistence_error_during_warming_is_reported_for_every_key_family(tmp_path):
    server = Server(lambda _number: b"-MISCONF Redis is configured to save RDB snapshots")
    result = run(tmp_path, server, {"one": Rows(5000), "two": Rows(5000)})
    failure = ("failed", Message("CACHE_WARM_PERSISTENCE_FAILED"))
    assert [(each.state, each.reason) for each in result.reports] == [failure] * 2


def test_warming_checkpoint_does_not_advance_past_the_first_rejected_write(tmp_path):
    _server, checkpoints, report = warm_family(
        tmp_path, lambda number: b"-READONLY no" if 1000 <= number < 2000 else b"+OK", 5000
    )
    assert (report.state, report.written) == ("interrupted", 2000)
    assert json.loads((tmp_path / "checkpoint.json").read_text())["user_profile"]["position"][0] == 1000


def test_noperm_error_on_script_load_fails_warming_only_for_the_affected_key_family(tmp_path):
    server, refusals = Server(lambda _number: b"+OK"), iter([bulk(b"sha"), b"-NOPERM this user has no permissions"])
    server.handlers["SCRIPT"] = lambda _words: next(refusals)
    families = {name: family(type="hash") for name in ("one", "two")}
    result = run(tmp_path, server, {"one": Rows(0), "two": Rows(0)}, job={"families": families})
    assert [each.reason.code for each in result.reports] == ["CACHE_WARM_NO_KEYS", "CACHE_WARM_PERMISSION_DENIED"]


def slow(server, number=0, then=lambda: None):
    """Return a slow source during which the server closes the idle connection."""

    def idle():
        server.sockets[-1].gone = True
        then()

    return Rows(3500, meanwhile={number: idle})


@pytest.mark.parametrize("number", [0, 999, 2500])
def test_warming_reconnects_after_an_idle_connection_is_closed(tmp_path, monkeypatch, number):
    monkeypatch.setattr(connection, "IDLE_SECONDS", 0)
    server = Server(lambda _number: b"+OK")
    result = run(tmp_path, server, {"one": slow(server, number), "two": slow(server)})
    assert [(each.state, each.written) for each in result.reports] == [("done", 3500)] * 2
    assert len(server.sockets) == 3 and result.evicted == 0


def test_warming_in_check_mode_reconnects_after_an_idle_connection_is_closed(monkeypatch):
    monkeypatch.setattr(connection, "IDLE_SECONDS", 0)
    server = Server(None)
    source = slow(server)
    source.count_rows = lambda: (3500, False)
    job = build_job({"one": family()})
    with (
        mock.patch.object(connection.socket, "create_connection", server.accept),
        mock.patch.object(sources, "open_row_source", lambda *_: source),
    ):
        [estimate] = warm_job.preview_warming(job, {})
    assert (estimate.probed, estimate.missing, estimate.error) == (200, 200, None)


def test_cache_warming_stops_if_redis_restarts_between_two_batches_of_writes(tmp_path, monkeypatch):
    monkeypatch.setattr(connection, "IDLE_SECONDS", 0)
    server = Server(lambda _number: b"+OK")
    source = slow(server, 2500, lambda: setattr(server, "run_id", "two"))
    [report] = run(tmp_path, server, {"one": source}).reports
    assert (report.state, report.reason) == ("interrupted", Message("CACHE_WARM_SERVER_RESTARTED"))


def test_cache_warming_stops_if_it_loses_the_redis_connection_while_writing(tmp_path):
    server = Server(lambda _number: b"+OK")
    [report] = run(tmp_path, server, {"one": slow(server, 2500)}).reports
    assert report.state == "interrupted" and report.reason == Message("CACHE_WARM_CONNECTION_LOST")


def test_late_redis_replies_are_not_matched_to_later_commands(tmp_path):
    server = Server(lambda _number: b"+OK")

    class Late(FakeSocket):
        late = True

        def recv(self, size):
            if self.late and b"+OK" in self.unread:
                self.late = False
                raise TimeoutError("timed out")
            return super().recv(size)

    server.accept = lambda *_, **_more: Late(server)
    result = run(tmp_path, server, {"one": Rows(3500), "two": Rows(1)})
    assert [each.state for each in result.reports] == ["interrupted"] * 2 and result.evicted == 0


def test_unexpected_warming_error_is_logged_and_fails_the_job(tmp_path, monkeypatch, capsys):
    def broken(*_, **_more):
        raise KeyError("evicted_keys")

    monkeypatch.setattr(warm_job, "warm_all_key_families", broken)
    signals = mock.Mock(stops=False)
    job = build_job({"a": family()})
    assert warm_program.warm_cache_and_log_result(job, os.fspath(tmp_path), signals) == ["a"]
    assert capsys.readouterr().out.splitlines() == [
        Message("CACHE_WARM_INTERNAL_ERROR", "cache", "KeyError", "evicted_keys")
    ]
    (tmp_path / "file").write_text("")
    assert warm_program.warm_cache_and_log_result(job, os.fspath(tmp_path / "file" / "redis"), signals) == ["a"]
    assert capsys.readouterr().out == Message("CACHE_WARM_FAILED", "cache", tmp_path)


@pytest.mark.parametrize("value", ["x", None])
def test_background_warming_stops_at_its_timeout(tmp_path, monkeypatch, value):
    """This also applies if no row has a value to write."""
    now = [0.0]
    monkeypatch.setattr(warm_job, "clock", lambda: now[0])
    source = Rows(0)

    def rows(_position):
        for number in range(50_000):
            now[0] += 0.001
            yield {"user_id": number, "value": value}, (number + 1,)

    source.iter_rows = rows
    one, two = run(
        tmp_path, Server(lambda _number: b"+OK"), {"one": source, "two": Rows(9)}, job={"timeout": 7}
    ).reports
    assert one.state == two.state == "interrupted" and 7000 <= one.read <= 9000 and not two.read
    assert one.reason == Message("CACHE_WARM_TIMEOUT", 7, "cache_warm_timeout")


def test_scheduled_warming_fails_if_it_takes_longer_than_the_ttl(tmp_path, monkeypatch):
    now = [0]
    monkeypatch.setattr(warm, "time", mock.Mock(monotonic=lambda: now[0]))
    job = {"families": {"one": family(warm={"every": "30s"})}}
    for seconds, reason in ((89, None), (91, Message("CACHE_WARM_TOO_SLOW"))):
        source = Rows(1, meanwhile={0: functools.partial(now.__setitem__, 0, now[0] + seconds)})
        [report] = run(tmp_path, Server(lambda _number: b"*2\r\n:1\r\n:7"), {"one": source}, job=job).reports
        assert (report.reason, report.is_incomplete) == (reason, bool(reason))


def test_automatic_warming_service_passes_the_timeout_to_the_warming_job(tmp_path, monkeypatch):
    job = build_job({"a": family(warm={"after": ["restart"]})}, timeout=60)
    found = []
    monkeypatch.setattr(warm_program, "read_job_config", lambda: (job, os.fspath(tmp_path)))
    monkeypatch.setattr(warm_program, "Signals", lambda: mock.Mock(stops=False))
    monkeypatch.setattr(
        warm_job,
        "warm_all_key_families",
        lambda job, *_, **_more: found.append(job.timeout) or JobResult(primary=False),
    )
    monkeypatch.setattr(
        watch, "watch_for_restart_or_failover", lambda _job, _directory, fill, _stops: fill("restart", ["a"])
    )
    warm_program.warm_cache_after_restart_or_failover()
    assert found == [60]


# -- The module


@pytest.fixture
def module(tmp_path):
    """Return a function that runs the module against a fake server and returns its result."""

    def run_cache_warm(server=None, check=False, **options):
        usual = {"deployment": "cache", "name": "redis", "host": "here", "port": 6379, "password": ""}
        usual |= {"rate": 0, "maxmemory_ratio": 0.9, "timeout": 3600}
        usual |= {"state_dir": os.fspath(tmp_path), "data_dir": os.fspath(tmp_path)}
        accept = server.accept if server else mock.Mock(side_effect=ConnectionRefusedError("refused"))
        with mock.patch.object(socket, "create_connection", accept):
            try:
                return {"failed": False, **run_module("cache_warm", records.dump(usual | options), check)}
            except ModuleFailed as error:
                return error.result

    return run_cache_warm


def test_module_passes_the_timeout_to_the_warming_job(module, monkeypatch):
    found = []
    monkeypatch.setattr(warm_worker, "start_background_job", lambda job, *_: found.append(job.timeout) or "a")
    monkeypatch.setattr(warm_worker, "poll_job_state", lambda *_: warm_worker.JobState())
    result = module(Server(None), timeout=70, poll=0, families={"user_profile": family()})
    assert found == [70] and result["progress"]["follow"] == {"follow": "a"}


def test_waiting_for_the_warming_lock_fails_at_the_timeout(module, tmp_path):
    (tmp_path / "redis").mkdir()
    with warm_job.hold_warming_lock(tmp_path / "redis/lock", bool):
        result = module(Server(None), timeout=1, poll=0, families={"user_profile": family()})
        assert not result["failed"] and result["progress"]["message"] == Message("CACHE_WARM_LOCKED")
        result = module(Server(None), timeout=0, poll=3, families={"user_profile": family()})
    assert result["failed"] and result["msg"] == Message("CACHE_WARM_LOCK_TIMEOUT", "cache_warm_timeout")


def test_warming_process_that_exceeds_its_timeout_is_stopped_and_reported(module, monkeypatch):
    stopped = []
    monkeypatch.setattr(warm_worker, "request_job_stop", lambda _directory, name: stopped.append(name))
    monkeypatch.setattr(warm_worker, "poll_job_state", lambda *_: warm_worker.JobState())
    result = module(timeout=0, follow="a", families={"user_profile": family()})
    assert stopped == ["a"] and result["failed"] and result["msg"] == Message("CACHE_WARM_STOP_TIMEOUT")


def test_stopping_warming_changes_nothing_if_none_is_running(module, tmp_path):
    assert warm_worker.list_running_jobs(tmp_path / "redis") == []
    for check in (True, False):
        result = module(stop=True, check=check, families={"user_profile": family()})
        assert (result["failed"], result["changed"], result["steps"]) == (False, False, [])


def test_stopping_cache_warming_in_check_mode_leaves_the_process_running(module, tmp_path, monkeypatch):
    (tmp_path / "redis").mkdir()
    path = warm_worker.get_state_path(tmp_path / "redis", "a")
    checkpoint.write_record(path, warm_worker.JobState(os.getpid()))
    stopped = []
    monkeypatch.setattr(warm_worker, "request_job_stop", lambda _directory, name: stopped.append(name))
    monkeypatch.setattr(warm_worker, "poll_job_state", lambda *_: warm_worker.JobState(ended=True))
    for check, ended in ((True, []), (False, ["a"])):
        result = module(stop=True, check=check, families={"user_profile": family()})
        assert (result["changed"], result["steps"], stopped) == (True, [Message("CACHE_WARM_STOP")], ended)


@pytest.mark.parametrize(
    ("existing", "cached", "changed", "text"),
    [
        ("keep", 2, False, Message("CACHE_WARM_FAMILY", [2, 0, 2])),
        ("keep", 1, True, Message("CACHE_WARM_FAMILY", [2, 1, 2])),
        ("replace", 2, True, Message("CACHE_WARM_REPLACE_FAMILY", [2, 0, 2])),
    ],
)
def test_warming_in_check_mode_reports_the_keys_it_would_add_or_overwrite(module, existing, cached, changed, text):
    server = Server(None)
    server.keys = {b"user_profile:0", b"user_profile:1"} if cached == 2 else {b"user_profile:0"}
    families = {"user_profile": family(warm={"existing": existing, "file": "/rows.jsonl"})}
    samples = {"user_profile": {"rows": 2, "keys": ["user_profile:0", "user_profile:1"]}}
    result = module(server, check=True, families=families, samples=samples)
    assert result["changed"] == changed and result["steps"] == [text]


def test_stopping_cache_warming_reads_no_data_file_on_the_controller(monkeypatch):
    request = {"stop": "true", "families": records.dump({"a": family(warm={"file": "/no/file"})})}
    monkeypatch.setattr(cache_warm_action.PollingAction, "execute", lambda _action, args, _variables: args)
    action = cache_warm_action.ActionModule.__new__(cache_warm_action.ActionModule)
    action._task = mock.Mock(check_mode=True)
    assert action.execute({"request": request}, {}) == request


def test_cancelled_warming_has_its_own_error_code():
    assert warm_job.make_cancel_and_timeout_check(build_job({}), stops=lambda: True)() == Message(
        "CACHE_WARM_CANCELLED"
    )


# -- Request validation and messages


def policies(**more):
    families = {"user_profile": family(warm={"sql": "x", "every": "5min"}), "message": family(warm=None)}
    return {"cache": Policy("cache", families), "sessions": Policy("sessions", {"message": family(warm=None)}), **more}


def test_warming_defaults_to_the_only_deployment_that_has_data_sources():
    request = deployments.resolve_cache_warming_request(policies(), "", "")
    assert (request.deployment, list(request.families), request.errors) == ("cache", ["user_profile"], [])


@pytest.mark.parametrize(
    ("deployment", "names", "error_message"),
    [
        ("cahce", "", Message("CACHE_DEPLOYMENT_NOT_WARMED", "cistern_target", ["cahce", "cache"])),
        ("cache", "message", Message("CACHE_FAMILY_NOT_WARMED", "cache_warm_families", ["message", "user_profile"])),
    ],
)
def test_warming_rejects_a_deployment_or_key_family_that_has_no_data_source(deployment, names, error_message):
    assert deployments.resolve_cache_warming_request(policies(), deployment, names).errors == [error_message]


def test_cache_warming_is_rejected_if_no_query_or_data_file_is_configured():
    request = deployments.resolve_cache_warming_request({"sessions": policies()["sessions"]}, "", "")
    assert (request.deployment, request.families) == ("", {})
    assert request.errors == [Message("CACHE_WARM_NOT_CONFIGURED", "cache_families")]


def test_warming_request_parses_comma_separated_key_family_names():
    families = {name: family(warm={"sql": "x"}) for name in ("a", "b", "c")}
    request = deployments.resolve_cache_warming_request({"cache": Policy("cache", families)}, "cache", " b, ,a ,x")
    assert list(request.families) == ["b", "a"]
    assert request.errors == [Message("CACHE_FAMILY_NOT_WARMED", "cache_warm_families", ["cache", "x", "a, b, c"])]


def test_warming_requires_a_deployment_name_if_there_are_several_deployments():
    errors = deployments.resolve_cache_warming_request(policies(media=policies()["cache"]), "", "").errors
    assert errors == [Message("CACHE_DEPLOYMENT_REQUIRED", "cistern_target", "cache, media")]


def test_warming_acl_user_can_write_only_the_keys_of_the_families_it_warms():
    rules = acl_rules.build_cache_warming_acl_rules(
        {"a": {"key": "user_profile:{id}", "warm": {"sql": "x"}}, "b": {"key": "message:{id}"}}, False
    )
    assert rules.split()[0] == "~user_profile:*" and "message" not in rules and "+set" in rules and "+@" not in rules
    assert (
        acl_rules.build_cache_warming_acl_rules({}, False) == "" == acl_rules.build_cache_warming_acl_rules(None, False)
    )


def test_warming_progress_line_shows_the_current_key_family_and_key_counts():
    reports = [Report("a", "done"), Report("b", "filling", read=7)]
    assert cache_warm_report.describe_progress(reports) == Message("CACHE_WARM_PROGRESS", [1, 2, "b", 7, 0, 0])
    assert cache_warm_report.describe_progress([]) == Message("CACHE_WARM_START")
    reports[1] = dataclasses.replace(reports[1], resumed_at=100, written=4, kept=3)
    assert cache_warm_report.describe_progress(reports) == Message("CACHE_WARM_PROGRESS", [1, 2, "b", 107, 4, 3])
    reports[1].state, reports[0].state = "interrupted", "waiting"
    assert cache_warm_report.describe_progress(reports) == Message("CACHE_WARM_PROGRESS", [1, 2])
    assert "107" not in cache_warm_report.describe_progress(reports)


@pytest.mark.parametrize(
    ("existing", "missing", "replaced"),
    [("replace", 4, True), ("replace", 5, False), ("keep", 0, False), (None, 0, False)],
)
def test_warming_check_mode_reports_overwrites_only_for_existing_keys_in_replace_mode(existing, missing, replaced):
    job = build_job({"a": family(warm={"existing": existing})})
    assert cache_warm_report.would_replace_keys(job, Estimate("a", probed=5, missing=missing)) is replaced


def test_description_of_planned_cache_warming_includes_the_source_database_and_sql_query():
    warm = {"sql": "SELECT a,\n   b AS value"}
    job = build_job({"a": family(warm=warm)}, rate=1, database=DATABASE)
    estimate = Estimate("a", rows=7, certain=True, probed=5, missing=3)
    [line] = cache_warm_report.describe_plan(job, [estimate])
    assert line == Message("CACHE_WARM_FAMILY", [1, "db1", 5432, "chat", "SELECT a, b AS value"]) and "\n" not in line


def test_corrupt_warming_checkpoint_is_ignored(tmp_path):
    path = os.fspath(tmp_path / "checkpoint.json")
    with open(path, "w", encoding="utf-8") as file:
        file.write("{")
    assert checkpoint.Checkpoint(path).get_resume_position("a", "", 1) is None


@pytest.mark.parametrize(("more", "ttls"), [({"jitter": 0}, [100]), ({}, [90, 100]), ({"ttl": 5, "jitter": 10}, [5])])
def test_warming_plan_shows_counts_and_the_ttl_range(more, ttls):
    job = build_job({"a": family(warm={"file": "/a.json"}, **more)})
    estimate = Estimate("a", rows=7, certain=True, probed=5, missing=3)
    [step] = cache_warm_report.describe_plan(job, [estimate])
    assert step == Message("CACHE_WARM_FAMILY", "a", "/a.json")
    assert list(map(int, re.findall(r"\d+", step))) == [7, 3, 5, *ttls]
    assert cache_warm_report.describe_plan(job, [dataclasses.replace(estimate, certain=False)]) != [step], (
        "estimates must be marked"
    )
    job = build_job({"a": family(warm={"file": "rows.json", "existing": "replace"}, **more)}, rate=50)
    assert cache_warm_report.describe_plan(job, [dataclasses.replace(estimate, certain=False)]) == [
        Message("CACHE_WARM_REPLACE_FAMILY", ["a", 7, 3, 5, *ttls, 50, "rows.json"])
    ]
    assert cache_warm_report.describe_plan(job, [dataclasses.replace(estimate, error=LOST)]) == []
