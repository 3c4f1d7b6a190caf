"""Planning and applying a restore. The planning cases are in cases/redis/restore.

`want` and `have` override usual(): the primary redis1, two synchronized replicas and three Sentinels, observed from
redis1. The value `gone` removes a key. `steps` and `refused` contain the expected message codes and values. r1 is the
endpoint of redis1, and s1 that of its Sentinel.
"""

import copy
import os
import time
from dataclasses import replace
from pathlib import Path

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host import records
from ansible_collections.cistern.core.plugins.module_utils.host.errors import Failed, Refused
from ansible_collections.cistern.core.plugins.module_utils.host.findings import Finding
from ansible_collections.cistern.core.plugins.module_utils.host.programs import BackupJobRunner
from ansible_collections.cistern.core.plugins.module_utils.redis import saving
from ansible_collections.cistern.core.plugins.module_utils.redis.backups import FetchRequest, FetchResult, SaveResult
from ansible_collections.cistern.core.plugins.module_utils.redis.backups import Source as Repository
from ansible_collections.cistern.core.plugins.module_utils.redis.client import RedisError
from ansible_collections.cistern.core.plugins.module_utils.redis.current_primary import Decision, Reason
from ansible_collections.cistern.core.plugins.module_utils.redis.info import Database, Info
from ansible_collections.cistern.core.plugins.module_utils.redis.restore import observe, server
from ansible_collections.cistern.core.plugins.module_utils.redis.restore import steps as restore_steps
from ansible_collections.cistern.core.plugins.module_utils.redis.restore.observe import Journal, RestoreState
from ansible_collections.cistern.core.plugins.module_utils.redis.restore.plan import (
    explain_why_host_skips_restore,
    plan_restore,
)
from ansible_collections.cistern.core.plugins.module_utils.redis.restore.risks import validate_backup_fits_server
from ansible_collections.cistern.core.plugins.module_utils.redis.restore.run import Context, Run
from ansible_collections.cistern.core.plugins.module_utils.redis.restore.spec import RestoreSpec
from ansible_collections.cistern.core.plugins.module_utils.redis.restore.steps import (
    AllowWrites,
    BlockWrites,
    CompareData,
    ResumeFailover,
    SuspendFailover,
)
from ansible_collections.cistern.core.plugins.module_utils.redis.topology import NodeState, View
from case_files import Cases
from messages import Message, extract_codes, extract_messages, parse_expected_messages, raises
from published_progress import record_progress

CASES = Cases("redis/restore", "want", "have", "steps", "refused")
R1, R2, R3 = (f"192.0.2.1{number} 6379" for number in (1, 2, 3))
S1, S2, S3 = (f"192.0.2.1{number} 26379" for number in (1, 2, 3))
SHORT = {"r1": R1, "r2": R2, "r3": R3, "s1": S1, "s2": S2, "s3": S3}
REPLICAS = "min-replicas-to-write"


def usual():
    nodes = [{"host": f"redis{number}", "address": f"192.0.2.1{number}", "port": 6379} for number in (1, 2, 3)]
    want = {
        "deployment": {
            "name": "cache",
            "mode": "sentinel",
            "me": R1,
            "initial": R1,
            "nodes": nodes,
            "sentinels": [{**node, "port": 26379} for node in nodes],
        },
        "backup": {
            "id": "5e21aa07",
            "original_id": "3810fb4c",
            "at": 1795867200,
            "keys": 7,
            "bytes": 900,
            "redis": "7.0.15",
        },
        "include_patterns": [],
        "exclude_patterns": [],
        "source": None,
        "modules": "",
    }
    replica = {
        "role": "replica",
        "upstream": R1,
        "is_link_up": True,
        "offset": 100,
        "replication_id": "a",
        "keys": 9,
        "replicas": [],
    }
    have = {
        "primary": R1,
        "settled": True,
        "reason": None,
        "journal": None,
        "nodes": {R1: {**replica, "role": "primary", "upstream": None}, R2: replica, R3: dict(replica)},
        "sentinels": {each: {"primary": R1, "flags": ["master"], "replicas": [R2, R3]} for each in (S1, S2, S3)},
        "settings": {REPLICAS: "1", "min-replicas-max-lag": "10", "maxmemory": "0", "save": "3600 1"},
        "down_after": {S1: 5000, S2: 5000, S3: 5000},
    }
    return want, have


def merged(base, change):
    """Merge mappings recursively. Other values are replaced, and the value "gone" removes a key."""
    change = SHORT.get(change, change) if isinstance(change, str) else change
    if not isinstance(base, dict) or not isinstance(change, dict):
        return change
    changed = {SHORT.get(key, key): merged(base.get(SHORT.get(key, key)), value) for key, value in change.items()}
    return {key: value for key, value in {**base, **changed}.items() if value != "gone"}


def build_state(change=None):
    """Return (want, have) of a case."""
    want, have = usual()
    want, have = merged(want, (change or {}).get("want", {})), merged(have, (change or {}).get("have", {}))
    reason = records.load(Finding, have["reason"]) if have["reason"] else Reason.NAMED_BY_SENTINELS
    return records.load(RestoreSpec, want), RestoreState(
        records.load(View, have, ignore_unknown=True),
        Decision(have["primary"], have["settled"], reason),
        # An unreachable server has no settings.
        have["settings"] or {},
        have["down_after"],
        None if have["journal"] is None else Journal(**have["journal"]),
    )


def describe_plan(want, have):
    return list(map(str, plan_restore(want, have)))


@CASES.each
def test_redis_restore_plan_has_the_expected_steps_or_refusals(case_name):
    case = CASES.read(case_name)
    want, have = build_state(case)
    untouched = copy.deepcopy((want, have))
    if "refused" in case:
        with raises(Refused, *case["refused"]):
            plan_restore(want, have)
    else:
        assert describe_plan(want, have) == parse_expected_messages(case["steps"])
    assert (want, have) == untouched


@pytest.mark.parametrize(
    ("found", "blocking_values", "original"),
    [
        ("0", [1000000], 0),
        ("1", [1000001], 1),
        ("999999", [1999999], 999999),
        # Left by an interrupted run.
        ("1000000", [], 0),
        ("1000001", [], 1),
    ],
)
def test_restore_resets_min_replicas_to_write_to_its_original_value(found, blocking_values, original):
    steps = plan_restore(*build_state({"have": {"settings": {REPLICAS: found}}}))
    assert [step.min_replicas + 1000000 for step in steps if isinstance(step, BlockWrites)] == blocking_values
    assert [step.min_replicas for step in steps if isinstance(step, AllowWrites)] == [original]


def test_restore_resets_down_after_milliseconds_on_each_sentinel_to_its_previous_value():
    timeout = {"s1": 5000, "s2": 1000030000, "s3": 1000000001}
    steps = plan_restore(*build_state({"have": {"down_after": timeout}}))
    assert [step.sentinel.endpoint for step in steps if isinstance(step, SuspendFailover)] == [S1]
    found = [(step.sentinel.endpoint, step.down_after) for step in steps if isinstance(step, ResumeFailover)]
    assert found == [(S1, 5000), (S2, 30000), (S3, 1)]


@pytest.mark.parametrize(
    ("me", "change", "is_responsible"),
    [
        (R1, {}, True),
        (R2, {}, False),
        (R1, {"primary": None}, False),
        (R2, {"journal": {"snapshot": "3810fb4c"}}, True),
        (R1, {"primary": None, "journal": {}}, True),
    ],
)
def test_restore_runs_on_the_primary_or_on_the_host_where_a_restore_was_interrupted(me, change, is_responsible):
    want, have = build_state({"want": {"deployment": {"me": me}}, "have": change})
    assert (explain_why_host_skips_restore(want.deployment, have) is None) is is_responsible


def test_refuses_backup_that_exceeds_maxmemory_or_the_database_count():
    limit = 64 << 20
    settings = {"maxmemory": str(limit), "databases": "16"}
    validate_backup_fits_server(settings, limit, 16)
    with raises(Refused, "RESTORE_EXCEEDS_MAXMEMORY", [66, 64]):
        validate_backup_fits_server(settings, limit + (2 << 20), 16)
    with raises(Refused, "RESTORE_TOO_FEW_DATABASES", [16, 16]):
        validate_backup_fits_server(settings, limit, 17)
    validate_backup_fits_server({"maxmemory": "0", "databases": "17"}, 1 << 60, 17)
    # Missing settings mean the server's defaults, not "unlimited".
    with raises(Refused, "RESTORE_TOO_FEW_DATABASES", 16):
        validate_backup_fits_server({}, 1 << 60, 17)


# -- Applying the steps to fake servers

DOWN = "SET cache down-after-milliseconds"
PORT = 40001


class Server:
    """A fake connection. `keys` is {database: {key: string value}}; `ttl` lists the keys that expire."""

    def __init__(self, world, name, keys=None, ttl=()):
        self.world, self.name, self.keys, self.ttl = world, name, keys or {}, ttl
        self.evicted, self.replid, self.follows = 0, f"id of {name}", None
        self.status, self.busy = "ok", []

    def execute_command(self, *words):
        if words == ("CONFIG", "GET", "save"):
            return ["save", self.world.have.settings.get("save", "")]
        if words == ("CONFIG", "GET", "databases"):
            return [words[2], self.world.have.settings.get("databases", "16") if self.name == "redis3" else "16"]
        if words == ("CONFIG", "GET", "repl-diskless-load"):
            return [words[2], "swapdb" if self.name == "redis3" else "disabled"]
        if words == ("CONFIG", "GET", "repl-diskless-sync-max-replicas"):
            return []
        if words == ("CONFIG", "GET", REPLICAS):
            return [REPLICAS, self.world.settings[REPLICAS]]
        return self.world.do(self.name, words)

    def info(self, section=None):
        return Info.from_parsed(self._describe(section))

    def _describe(self, section):
        if section == "keyspace":
            return {
                f"db{number}": {"keys": len(keys), "expires": len([key for key in keys if key in self.ttl])}
                for number, keys in self.keys.items()
                if keys
            }
        if section == "memory":
            return {"used_memory_dataset": self.world.memory}
        if section == "persistence":
            busy = dict.fromkeys(("aof_rewrite_in_progress", "aof_rewrite_scheduled", "rdb_bgsave_in_progress"), 0)
            busy["aof_rewrite_scheduled"] = int(bool(self.busy))
            status = self.busy.pop(0) if self.busy else self.status
            return {**busy, "rdb_last_bgsave_status": "ok", "aof_last_bgrewrite_status": status}
        if section == "replication":
            return {"master_replid": self.replid, "role": "slave" if self.follows else "master"}
        if section == "stats":
            return {"evicted_keys": self.evicted}
        return self.world.loading()


class FakeDeployment:
    """A fake deployment, repository and journal. `done` records each command and whether the journal existed.

    `fails` is {(name, command prefix): error}. RedisError and Refused reject the command. With any other error, the
    command takes effect and its reply is lost.
    """

    def __init__(self, directory, want, have, fails=None):
        self.want, self.have, self.fails, self.done, self.memory = want, have, fails or {}, [], 1000
        self.state = directory / "state"
        self.state.mkdir()
        self.dump = directory / "dump.rdb"
        have.settings.update(dir=str(directory), dbfilename="dump.rdb")
        self.settings = {name: int(have.settings[name]) for name in (REPLICAS, "min-replicas-max-lag")}
        self.timeout = dict(have.down_after)
        self.deployment, self.hosts = replace(want.deployment, me=None), want.deployment.hosts
        old = {0: {"old": "1", "more": "2"}}
        self.nodes = {endpoint: Server(self, host, copy.deepcopy(old)) for endpoint, host in self.hosts.items()}
        self.source = Server(self, "source", {0: {"a": "1", "b": "2"}, 3: {"c": "3"}}, ttl=("b",))
        self.states, self.steps, self.requests = [], [], []
        if have.journal:
            observe.write_journal(self.state, have.journal)

    # The interface of Servers

    def connect(self, endpoint, seconds):
        assert seconds >= 120
        return self.nodes[endpoint]

    def command(self, endpoint, *words):
        self.do(self.hosts[endpoint], words)

    def run_sentinel_command(self, endpoint, *words):
        if words[0] == "MASTER":
            return ["role-reported", "master"]
        return self.do(endpoint, words)

    def query_deployment_state(self):
        follow = build_state()[1].view.nodes[R2]
        return View({each: follow if each != R1 else replace(follow, role="primary") for each in self.nodes})

    # Command execution

    def do(self, name, words):
        text = " ".join(map(str, words))
        found = [
            error
            for (target, start), error in self.fails.items()
            if target == name and f"{text} ".startswith(f"{start} ")
        ]
        error = found[0] if found else None
        self.done.append((name, text, self.journal() is not None))
        if not isinstance(error, (RedisError, Refused)):
            self.execute(name, words)
        if error:
            raise error

    def execute(self, name, words):
        me = self.nodes[R1]
        if words[:2] == ("SET", "cache"):
            self.timeout[name] = words[3]
        elif list(words[:2]) == ["CONFIG", "SET"]:
            self.settings[words[2]] = int(words[3])
        elif words[0] == "REPLICAOF":
            me.follows = None if words[1] == "NO" else (words[1], words[2])
        elif words[0] == "BGSAVE":
            self.dump.write_bytes(b"REDIS")

    def loading(self):
        """Return INFO of redis1: each entry of `states` in turn, and then a completed synchronization."""
        follows = {"role": "slave", "master_port": PORT, "master_link_status": "down", "master_replid": "id of redis1"}
        if self.states:
            found = self.states.pop(0)
            if isinstance(found, Exception):
                raise found
            return {**follows, **found}
        for node in self.nodes.values():
            node.keys = copy.deepcopy(self.source.keys)
        return {**follows, "master_link_status": "up", "master_replid": self.source.replid}

    # The interface of Programs

    @property
    def downloads(self):
        return str(self.state / "restore")

    def run_backup_operation(self, operation, _result_type, request=None):
        self.requests += [request] if request else []
        self.do("program", (operation, *([request.backup] if request else ())))
        if operation == "fetch":
            directory = self.state / "restore"
            directory.mkdir()
            (directory / "dump.rdb").write_bytes(b"REDIS")
            return FetchResult(
                Finding("RESTORE_FETCH", "fetched"),
                snapshot=self.want.backup,
                databases=[0, 3],
                keys=3,
                redis="7.0.15",
                memory=self.memory,
                module_state=[],
                expires=1,
            )
        return SaveResult(Finding("RESTORE_SAVE_CURRENT_DATA", "saved"), "4e00c3e7")

    def copy_into_state_directory(self, source, name):
        assert Path(source.name) == self.dump and self.dump.exists() and name == "copy/dump.rdb"

    # Helpers for assertions

    def journal(self):
        return observe.read_journal(self.state)

    def has_original_state(self):
        """Return whether the original settings are in effect and no journal or temporary file remains."""
        settings = int(self.have.settings[REPLICAS]) % 1_000_000
        return (self.settings[REPLICAS], self.nodes[R1].follows, self.journal(), sorted(os.listdir(self.state))) == (
            *(settings, None, None, []),
        ) and self.timeout == {each: value % 1_000_000_000 for each, value in self.have.down_after.items()}

    def commands(self, *excluded):
        return [(name, text) for name, text, _journal in self.done if text.split()[0] not in excluded]


class Source:
    """A fake FileSource."""

    world = None
    link = PORT
    replication_id = "id of source"
    transfers = 1

    def __init__(self, path, _settings):
        assert os.path.exists(path) and Path(path).parent.stat().st_mode & 0o777 == 0o700

    def __enter__(self):
        self.world.do("source", ("begin",))
        return self

    def __exit__(self, *_):
        self.world.do("source", ("end",))


@pytest.fixture
def run_restore(tmp_path, monkeypatch):
    """Return a function that applies the plan of a case and returns (fake deployment, error message or None)."""
    monkeypatch.setattr(restore_steps, "FileSource", Source)
    monkeypatch.setattr(time, "sleep", lambda _seconds: None)

    def take(fails=None, change=None, before=None):
        want, have = build_state(change)
        world = Source.world = FakeDeployment(tmp_path, want, have, fails)
        if before:
            before(world)
        programs = BackupJobRunner("cistern-redis-backup-redis", str(world.state))
        programs.run_backup_operation, programs.copy_into_state_directory = (
            world.run_backup_operation,
            world.copy_into_state_directory,
        )
        restore = Run(world, Context(programs, world.steps.append, lambda *_: None), want, have)
        world.rollback_backup = lambda: restore.journal.rollback_backup
        try:
            restore.apply_steps(plan_restore(want, have))
        except Failed as error:
            return world, str(error)
        return world, None

    return take


WRITE_GATE = {"refuse": ("redis1", f"CONFIG SET {REPLICAS} 1000001"), "take": ("redis1", f"CONFIG SET {REPLICAS} 1")}
FAILOVER_SUSPENDED = [(each, f"{DOWN} 1000005000") for each in (S1, S2, S3)]
FAILOVER_RESUMED = [(each, f"{DOWN} 5000") for each in (S1, S2, S3)]
LOADED = [("redis1", f"REPLICAOF 127.0.0.1 {PORT}"), ("redis1", "REPLICAOF NO ONE")]
FETCHED = [("program", "fetch 3810fb4c"), ("source", "begin")]
# redis2 keeps the file of its synchronization.
WRITTEN = [("redis1", "BGSAVE"), ("redis3", "BGSAVE")]
WRITES_RESUMED = [WRITE_GATE["take"], ("redis1", "CONFIG REWRITE")]


def test_restore_fetches_the_backup_before_changing_the_deployment(run_restore):
    world, error = run_restore()
    assert error is None
    saved = [("redis1", "BGSAVE"), ("program", "store")]
    expected = [
        *FETCHED,
        *FAILOVER_SUSPENDED,
        WRITE_GATE["refuse"],
        *saved,
        *LOADED,
        *WRITTEN,
        *WRITES_RESUMED,
        *FAILOVER_RESUMED,
        ("source", "end"),
    ]
    assert world.commands() == expected
    assert world.has_original_state() and world.rollback_backup() == "4e00c3e7"
    rollback_point = Message("RESTORE_ROLLBACK_POINT", "-e redis_restore_to=4e00c3e7")
    assert rollback_point in world.steps
    assert [text for text in world.steps if text != rollback_point] == describe_plan(world.want, world.have)


def test_restore_publishes_the_rollback_backup_before_it_replaces_the_data(run_restore):
    with record_progress() as published:
        run_restore()
    *steps, _status = next(lines for lines in published if lines[-1].startswith("load backup"))
    assert [step.split()[0] for step in steps[-3:]] == ["back", "to", "load"]
    assert "redis_restore_to=4e00c3e7 and no other" in steps[-2]


def test_restore_keeps_a_progress_file_on_disk_while_it_replaces_the_data(run_restore):
    world, _error = run_restore()
    journaled = [(name, text) for name, text, journal in world.done if journal]
    assert journaled == [*LOADED, *WRITTEN]


def test_restore_leaves_no_rdb_file_on_a_server_without_persistence(run_restore):
    world, error = run_restore(change={"have": {"settings": {"save": ""}}})
    assert error is None and world.commands().count(("redis1", "BGSAVE")) == 1 and not world.dump.exists()


def test_restore_updates_an_existing_rdb_file_on_a_server_without_persistence(run_restore):
    world, error = run_restore(
        change={"have": {"settings": {"save": ""}}}, before=lambda world: world.dump.write_bytes(b"old")
    )
    assert error is None and world.dump.read_bytes() == b"REDIS"


def test_restore_into_an_empty_server_takes_no_safety_backup(run_restore):
    def emptied(world):
        world.nodes[R1].keys = {}

    world, error = run_restore(before=emptied)
    assert error is None and ("program", "store") not in world.commands() and world.rollback_backup() == ""
    assert [journal for name, text, journal in world.done if text.startswith("REPLICAOF")] == [True, True]


def test_fetch_job_gets_the_key_filters(run_restore):
    world, error = run_restore(change={"want": {"include_patterns": ["a"], "exclude_patterns": ["b"]}})
    assert error is None
    assert [(each.include_patterns, each.exclude_patterns) for each in world.requests] == [(["a"], ["b"])]


@pytest.mark.parametrize("moment", [None, 1795867201])
def test_backup_download_request_includes_the_recovery_time_and_source_repository(run_restore, moment):
    source = Repository("/srv/other", "x")
    world, error = run_restore(change={"want": {"source": source, "backup": {"moment": moment}}})
    assert error is None and world.requests == [FetchRequest("3810fb4c", source, moment=moment, may_defer=True)]


# -- Failures before the data is replaced

LOST = TimeoutError("timed out")


@pytest.mark.parametrize(
    ("where", "error"),
    [
        (("program", "fetch"), Refused("backup 3810fb4c: 6 keys are loaded of 7")),
        (("source", "begin"), Failed("the server for the backup ended")),
        ((S1, f"{DOWN} 1000005000"), LOST),
        ((S2, f"{DOWN} 1000005000"), LOST),
        ((S3, f"{DOWN} 1000005000"), RedisError("NOAUTH")),
        (WRITE_GATE["refuse"], LOST),
        (WRITE_GATE["refuse"], RedisError("NOPERM")),
        (("redis1", "BGSAVE"), RedisError("NOPERM")),
        (("program", "store"), Refused("the repository does not answer")),
        # The server may already have started to replicate.
        (("redis1", "REPLICAOF 127.0.0.1"), LOST),
        (("redis1", "REPLICAOF 127.0.0.1"), RedisError("NOPERM")),
    ],
    ids=lambda value: " ".join(value) if isinstance(value, tuple) else type(value).__name__,
)
def test_restore_rolls_back_if_it_fails_before_loading_the_backup(run_restore, where, error):
    world, found = run_restore({where: error})
    assert found == Message("RESTORE_FAILED", error, "RESTORE_ROLLED_BACK")
    assert world.has_original_state()


def test_restore_rolls_back_on_sigterm(run_restore):
    ended = Failed("the run was ended by SIGTERM")
    world, found = run_restore(before=lambda world: world.states.extend([{}, {"master_sync_read_bytes": 5}, ended]))
    assert found == Message("RESTORE_FAILED", ended, "RESTORE_ROLLED_BACK")
    assert world.has_original_state() and world.commands("SET")[-2:] == [WRITE_GATE["take"], ("source", "end")]


@pytest.mark.parametrize(
    ("settings", "outcome"),
    [
        ({"min-replicas-max-lag": "0"}, Message("RESTORE_CANNOT_BLOCK_WRITES", "min-replicas-max-lag")),
        ({"min-replicas-max-lag": "1"}, None),
        ({"maxmemory": "980"}, Message("RESTORE_EXCEEDS_MAXMEMORY", [0, 0])),
        ({"maxmemory": "1000"}, None),
        ({"databases": "3"}, Message("RESTORE_TOO_FEW_DATABASES", [3, 3])),
        ({"databases": "4"}, None),
    ],
)
def test_restore_refuses_incompatible_settings_before_changing_any_data(run_restore, settings, outcome):
    world, found = run_restore(change={"have": {"settings": settings}})
    assert world.has_original_state() and found == outcome
    touched = [text for _name, text in world.commands() if text.startswith(("REPLICAOF", "BGSAVE"))]
    assert bool(touched) is not bool(outcome)


def test_incomplete_restore_rollback_is_reported_and_keeps_the_progress_file(run_restore):
    failures = {("redis1", "REPLICAOF 127.0.0.1"): LOST, (S2, f"{DOWN} 5000"): ConnectionError("nothing answers")}
    world, found = run_restore(failures)
    assert found == Message("RESTORE_FAILED", ["timed out", "RESTORE_ROLLBACK_INCOMPLETE", "nothing answers"])
    # Everything else is rolled back, and the next run resumes.
    assert world.settings[REPLICAS] == 1 and world.timeout[S1] == world.timeout[S3] == 5000
    assert world.nodes[R1].follows is None
    assert world.journal() == Journal("3810fb4c", "4e00c3e7")


KILLED = {"settings": {REPLICAS: "1000000"}, "down_after": {"s1": 1000030000, "s2": 1000005000}}


@pytest.mark.parametrize(
    "where", [("program", "fetch"), (S3, f"{DOWN} 1000005000"), ("program", "store")], ids=" ".join
)
def test_restore_rollback_also_reverts_settings_changed_by_an_earlier_interrupted_restore(run_restore, where):
    """The killed run had not replaced the data. Without this rollback, writes would stay blocked unnoticed."""
    world, found = run_restore({where: RedisError("does not answer")}, {"have": KILLED})
    assert found == Message("RESTORE_FAILED", "does not answer", "RESTORE_ROLLED_BACK")
    assert world.settings[REPLICAS] == 0 and world.has_original_state()


# -- Failures after the data may have been replaced

INCOMPLETE = Message("RESTORE_INCOMPLETE", "redis1", "4e00c3e7")
OTHER_PRIMARY = {"master_port": 1}


def assert_not_rolled_back(world):
    """Assert that writes and failovers are still blocked and that the journal exists for the next run."""
    assert world.journal().snapshot == "3810fb4c"
    assert world.settings[REPLICAS] >= 1_000_000 and min(world.timeout.values()) >= 1_000_000_000
    assert not (world.state / "restore").exists() and not Path(f"{world.state}.restore").exists()
    return True


@pytest.mark.parametrize(
    "states",
    [
        [{}, {"loading": 1}, OTHER_PRIMARY],
        [{"loading": 1, "loading_loaded_bytes": 5}, {}, OTHER_PRIMARY],
        [{}, {"master_replid": "id of source"}, OTHER_PRIMARY],
        [{"loading": 1}, ConnectionError("gone")],
    ],
    ids=["loading", "loaded", "has the backup's replication ID", "connection lost"],
)
def test_restore_is_not_rolled_back_once_loading_the_backup_has_started(run_restore, states):
    world, found = run_restore(before=lambda world: world.states.extend(states))
    assert INCOMPLETE in extract_messages(found) and assert_not_rolled_back(world)
    assert world.commands()[-1] == ("source", "end") and ("redis1", "REPLICAOF NO ONE") not in world.commands()


@pytest.mark.parametrize(
    ("states", "restored_nothing"), [([{"master_sync_read_bytes": 5}] * 9, True), ([{"loading": 1}] * 9, False)]
)
def test_restore_fails_if_loading_stalls(run_restore, monkeypatch, states, restored_nothing):
    monkeypatch.setattr(server, "STALL_TIMEOUT_SECONDS", 0)
    world, found = run_restore(before=lambda world: world.states.extend(states))
    assert found == Message("RESTORE_LOAD_STALLED", "redis1")
    assert (world.has_original_state() and "RESTORE_ROLLED_BACK" in extract_codes(found)) is restored_nothing
    assert len(world.states) > 6


def test_restore_waits_while_loading_makes_progress(run_restore, monkeypatch):
    clock = iter(range(0, 10**6, 100))
    monkeypatch.setattr(time, "monotonic", lambda: next(clock))
    monkeypatch.setattr(server, "STALL_TIMEOUT_SECONDS", 250)
    states = [{"master_sync_read_bytes": number} for number in range(20)]
    states += [{"loading": 1, "loading_loaded_bytes": number} for number in range(20)]
    world, error = run_restore(before=lambda world: world.states.extend(states))
    assert error is None and world.states == []


def test_restore_fails_if_the_server_keeps_requesting_the_file(run_restore, monkeypatch):
    monkeypatch.setattr(Source, "transfers", server.MAX_TRANSFERS + 1)
    world, found = run_restore(before=lambda world: world.states.append({"db0": {"keys": 2, "expires": 0}}))
    assert found == Message("RESTORE_LOAD_STALLED", "RESTORE_ROLLED_BACK") and world.has_original_state()


def test_restore_fails_if_redis_replicates_from_a_server_other_than_the_one_with_the_backup(run_restore, monkeypatch):
    monkeypatch.setattr(server, "STALL_TIMEOUT_SECONDS", 0)
    other = {"master_link_status": "up", "master_replid": "id of an older source"}
    world, found = run_restore(before=lambda world: world.states.extend([other] * 9))
    assert found == Message("RESTORE_LOAD_STALLED", "redis1") and assert_not_rolled_back(world)


def test_restore_rolls_back_if_the_server_role_changes_externally(run_restore):
    world, found = run_restore(before=lambda world: world.states.append({"role": "master"}))
    assert found == Message("RESTORE_ROLE_CHANGED", "redis1", "RESTORE_ROLLED_BACK")
    assert world.has_original_state()


def make_unreachable(world):
    world.query_deployment_state = lambda: View({R1: NodeState.unreachable("gone")})


LOADED_ALL = {"role": "slave", "master_port": PORT, "master_link_status": "up", "master_replid": "id of source"}


def drop_a_key(world):
    world.loading()
    del world.nodes[R3].keys[0]
    world.loading = lambda: LOADED_ALL


@pytest.mark.parametrize(
    ("fails", "before", "outcome"),
    [
        ({("redis1", "REPLICAOF NO"): RedisError("NOPERM")}, None, Message("RESTORE_FAILED", "NOPERM")),
        ({}, make_unreachable, Message("REDIS_SYNC_TIMEOUT", "REDIS_PRIMARY_UNAVAILABLE", "redis1")),
        ({}, lambda world: setattr(world.nodes[R1], "status", "err"), Message("RESTORE_AOF_REWRITE_FAILED")),
        ({}, drop_a_key, Message("RESTORE_KEY_COUNT_MISMATCH", "redis3", [1, 3])),
    ],
    ids=["promotion fails", "primary unreachable", "AOF rewrite fails", "keys missing"],
)
def test_failure_after_loading_reports_an_incomplete_restore(run_restore, monkeypatch, fails, before, outcome):
    monkeypatch.setattr(server, "STALL_TIMEOUT_SECONDS", 0)
    world, found = run_restore(fails, before=before)
    assert found == outcome and INCOMPLETE in extract_messages(found) and assert_not_rolled_back(world)


@pytest.mark.parametrize(
    "where",
    [WRITE_GATE["take"], ("redis1", "CONFIG REWRITE"), (S1, f"{DOWN} 5000"), (S3, f"{DOWN} 5000")],
    ids=" ".join,
)
def test_failed_cleanup_after_a_restore_keeps_the_restored_data(run_restore, where):
    world, found = run_restore({where: ConnectionError("gone")})
    assert found == Message("RESTORE_FAILED", "gone", "RESTORE_CLEANUP_INCOMPLETE", "cistern.core.redis")
    assert world.journal() is None and world.nodes[R1].keys == world.source.keys
    assert world.commands()[-1] == ("source", "end")


@pytest.mark.parametrize(("previous_status", "new_status"), [("ok", "ok"), ("err", "ok"), ("ok", "err")])
def test_restore_waits_for_the_aof_rewrite(run_restore, monkeypatch, previous_status, new_status):
    """While the rewrite is only scheduled, aof_last_bgrewrite_status still describes the previous one."""
    monkeypatch.setattr(saving, "save_snapshot", lambda client: client.execute_command("BGSAVE"))

    def busy(world):
        world.nodes[R1].busy, world.nodes[R1].status = [previous_status] * 3, new_status

    world, error = run_restore(before=busy)
    assert world.nodes[R1].busy == [] and bool(error) is (new_status == "err")


# -- Resuming an interrupted restore

INTERRUPTED = {
    "primary": None,
    "settled": False,
    "settings": {REPLICAS: "1000001"},
    "down_after": {"s1": 1000005000, "s2": 1000005000, "s3": 1000005000},
    "journal": {"snapshot": "3810fb4c", "rollback_backup": "4e00c3e7"},
}


def test_resumed_restore_keeps_the_safety_backup_of_the_first_attempt(run_restore):
    world, error = run_restore(change={"have": INTERRUPTED})
    assert error is None and world.has_original_state() and world.rollback_backup() == "4e00c3e7"
    assert world.commands() == [*FETCHED, *LOADED, *WRITTEN, *WRITES_RESUMED, *FAILOVER_RESUMED, ("source", "end")]


@pytest.mark.parametrize(
    "where", [("program", "fetch"), ("source", "begin"), ("redis1", "REPLICAOF 127.0.0.1")], ids=" ".join
)
def test_resumed_restore_that_fails_early_keeps_the_progress_file(run_restore, where):
    world, found = run_restore({where: Refused("no")}, {"have": INTERRUPTED})
    assert extract_messages(found) == [Message("RESTORE_FAILED", "no"), INCOMPLETE] and assert_not_rolled_back(world)
    assert world.journal() == Journal(**INTERRUPTED["journal"])
    assert not [text for _name, text in world.commands() if text.startswith(("SET", "CONFIG", "REPLICAOF NO"))]


def test_incomplete_restore_suggests_no_rollback_if_there_is_no_safety_backup(run_restore):
    interrupted = {**INTERRUPTED, "journal": {"snapshot": "3810fb4c", "rollback_backup": ""}}
    _world, found = run_restore({("program", "fetch"): Refused("no")}, {"have": interrupted})
    assert extract_codes(found)[-1] == "RESTORE_INCOMPLETE"


def test_journal_follows_a_resumed_restore_that_selects_another_backup(run_restore):
    change = {"have": INTERRUPTED, "want": {"backup": {"original_id": "4e00c3e7"}}}
    world, _found = run_restore({("redis1", "REPLICAOF NO"): LOST}, change)
    assert world.journal() == Journal(snapshot="4e00c3e7", rollback_backup="4e00c3e7")


@pytest.mark.parametrize(
    ("change", "is_pending"),
    [
        ({}, True),
        ({"settings": {REPLICAS: "1000000"}}, True),
        ({"settings": {REPLICAS: "1"}}, False),
        ({"settings": {REPLICAS: "1"}, "nodes": {"r1": {"role": "replica", "upstream": f"127.0.0.1 {PORT}"}}}, True),
        ({"nodes": {"r1": {"role": "replica", "upstream": R2}}}, False),
        ({"primary": "r2"}, False),
        ({"settings": None}, True),
    ],
)
def test_journal_is_valid_only_while_the_deployment_rejects_writes(change, is_pending):
    assert observe.is_restore_pending(build_state({"have": {**INTERRUPTED, **change}})[1], R1) is is_pending


# -- Verification


@pytest.mark.parametrize(
    ("keys", "evicted", "is_accepted"),
    [(5, 0, True), (3, 0, True), (2, 0, False), (6, 0, False), (2, 1, True), (1, 1, False)],
)
@pytest.mark.parametrize("endpoint", [R1, R3])
def test_only_expired_and_evicted_keys_may_be_missing(tmp_path, endpoint, keys, evicted, is_accepted):
    want, have = build_state()
    world = FakeDeployment(tmp_path, want, have)
    restore = Run(world, Context(BackupJobRunner("", ""), world.steps.append, None), want, have)
    restore.expected = Database(keys=5, expires=2)
    restore.evictions = 100
    world.nodes[R1].evicted = 100 + evicted
    for each, node in world.nodes.items():
        node.keys = {0: dict.fromkeys(range(keys if each == endpoint else 5))}
    if is_accepted:
        CompareData([]).apply(restore)
    else:
        with raises(Failed, "RESTORE_KEY_COUNT_MISMATCH", world.hosts[endpoint], [keys, 5]):
            CompareData([]).apply(restore)
