"""How a backup is restored: each file of cases/redis/restore is one case of the plan; then its steps, at servers that
obey.

A case changes `usual`, three instances in line below redis1 with three Sentinels, on the machine of redis1: `want` and
`have` are laid over it, what is `gone` is not there, `steps` are the sentences that an operator would read, `refused`
is a part of the refusal. r1 is the endpoint of redis1, s1 that of its Sentinel.
"""

import copy
import os
import time
from pathlib import Path

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host.errors import Failed, Refused
from ansible_collections.cistern.core.plugins.module_utils.host.programs import Programs
from ansible_collections.cistern.core.plugins.module_utils.redis.client import RedisError
from ansible_collections.cistern.core.plugins.module_utils.redis.restore import apply as restore_apply
from ansible_collections.cistern.core.plugins.module_utils.redis.restore import observe as restore_observe
from ansible_collections.cistern.core.plugins.module_utils.redis.restore.plan import acts, describe, fits, plan
from ansible_collections.cistern.core.plugins.module_utils.redis.topology import names
from case_files import Cases
from messages import Message, codes_in, expected, messages_in, raises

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
        "snapshot": {"id": "3810fb4c", "at": 1795867200, "keys": 7, "bytes": 900, "redis": "7.0.15"},
        "only": [],
        "without": [],
        "source": None,
    }
    replica = {
        "answers": True,
        "role": "replica",
        "of": R1,
        "link": True,
        "syncs": False,
        "loading": False,
        "offset": 100,
        "history": ["a", "0" * 40],
        "keys": 9,
        "replicas": [],
    }
    have = {
        "primary": R1,
        "settled": True,
        "why": "the Sentinels say so",
        "journal": None,
        "nodes": {R1: {**replica, "role": "primary", "of": None}, R2: replica, R3: dict(replica)},
        "sentinels": {
            each: {"answers": True, "primary": R1, "flags": ["master"], "replicas": [R2, R3]} for each in (S1, S2, S3)
        },
        "settings": {REPLICAS: "1", "min-replicas-max-lag": "10", "maxmemory": "0", "save": "3600 1"},
        "patience": {S1: 5000, S2: 5000, S3: 5000},
    }
    return want, have


def merged(base, change):
    """A mapping is laid over a mapping; anything else replaces, and what is gone is not there."""
    change = SHORT.get(change, change) if isinstance(change, str) else change
    if not isinstance(base, dict) or not isinstance(change, dict):
        return change
    changed = {SHORT.get(key, key): merged(base.get(SHORT.get(key, key)), value) for key, value in change.items()}
    return {key: value for key, value in {**base, **changed}.items() if value != "gone"}


def made(change=None):
    """Return (want, have) of a case."""
    want, have = usual()
    want, have = merged(want, (change or {}).get("want", {})), merged(have, (change or {}).get("have", {}))
    # nobody can read the settings of a server that does not answer
    return want, {**have, "settings": have["settings"] or {}}


def sentences(want, have):
    sentinels = {endpoint: f"redis{endpoint[9]}" for endpoint in have["sentinels"]}
    return [describe(step, want, names(want["deployment"]), sentinels) for step in plan(want, have)]


def test_there_are_cases():
    assert len(CASES) >= 20


@CASES.each
def test_plan(path):
    case = CASES.read(path)
    want, have = made(case)
    untouched = copy.deepcopy((want, have))
    if "refused" in case:
        with raises(Refused, *case["refused"]):
            plan(want, have)
    else:
        assert sentences(want, have) == expected(case["steps"])
    assert (want, have) == untouched


@pytest.mark.parametrize(
    ("found", "closes", "back"),
    [
        ("0", [1000000], 0),
        ("1", [1000001], 1),
        ("999999", [1999999], 999999),
        # of a run that was killed
        ("1000000", [], 0),
        ("1000001", [], 1),
    ],
)
def test_writes_are_taken_again_by_the_rule_of_before(found, closes, back):
    steps = plan(*made({"have": {"settings": {REPLICAS: found}}}))
    assert [step["to"] for step in steps if step["do"] == "close"] == closes
    assert [step["to"] for step in steps if step["do"] == "open"] == [back]


def test_each_sentinel_fails_over_again_after_its_own_time():
    patience = {"s1": 5000, "s2": 1000030000, "s3": 1000000001}
    steps = plan(*made({"have": {"patience": patience}}))
    assert [step["endpoint"] for step in steps if step["do"] == "hold"] == [S1]
    found = [(step["endpoint"], step["to"]) for step in steps if step["do"] == "release"]
    assert found == [(S1, 5000), (S2, 30000), (S3, 1)]


@pytest.mark.parametrize(
    ("me", "change", "does"),
    [
        (R1, {}, True),
        (R2, {}, False),
        (R1, {"primary": None}, False),
        (R2, {"journal": {"snapshot": "3810fb4c"}}, True),
        (R1, {"primary": None, "journal": {}}, True),
    ],
)
def test_the_primary_acts_or_who_has_begun(me, change, does):
    assert acts(me, {**usual()[1], **change}) is does


def test_a_backup_has_to_fit():
    limit = 64 << 20
    settings = {"maxmemory": str(limit), "databases": "16"}
    fits({"settings": settings}, {"memory": limit, "databases": 16})
    with raises(Refused, "RESTORE_EXCEEDS_MAXMEMORY", [64, 64]):
        fits({"settings": settings}, {"memory": limit + 1, "databases": 16})
    with raises(Refused, "RESTORE_TOO_FEW_DATABASES", [16, 16]):
        fits({"settings": settings}, {"memory": limit, "databases": 17})
    fits({"settings": {"maxmemory": "0", "databases": "17"}}, {"memory": 1 << 60, "databases": 17})
    # a server says both; nothing less is taken for no limit
    with raises(Refused, "RESTORE_TOO_FEW_DATABASES", 16):
        fits({"settings": {}}, {"memory": 1 << 60, "databases": 17})


# -- the steps, at servers that obey

DOWN = "SET cache down-after-milliseconds"
PORT = 40001


class Server:
    """A connection to an instance: `keys` is {number: {key: value}}, all of them texts; `ttl` are those that expire."""

    def __init__(self, world, name, keys=None, ttl=()):
        self.world, self.name, self.keys, self.ttl = world, name, keys or {}, ttl
        self.number, self.replid, self.follows = 0, f"id of {name}", None
        self.draws, self.status, self.busy = [], "ok", []

    def execute_command(self, *words):
        command = words[0]
        if command == "SELECT":
            self.number = words[1]
            return "OK"
        if words == ("CONFIG", "GET", "save"):
            return ["save", self.world.have["settings"].get("save", "")]
        found = self.keys.get(self.number, {})
        if command == "RANDOMKEY":
            self.draws = self.draws or sorted(found)
            return self.draws.pop() if self.draws else None
        if command == "MEMORY":
            return len(found[words[2]]) if words[2] in found else None
        if command in ("TYPE", "GET"):
            known = "string" if words[1] in found else "none"
            return known if command == "TYPE" else found.get(words[1])
        return self.world.do(self.name, words)

    def info(self, section=None):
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
            return {"master_replid": self.replid}
        return self.world.loading()


class World:
    """A deployment, a repository and a journal; `done` is what was asked of them, each with whether a journal is there.

    `fails` is {(name, first words): error}: refused where it is a RedisError, and else done, but nobody is told.
    """

    def __init__(self, folder, want, have, fails=None):
        self.want, self.have, self.fails, self.done, self.memory = want, have, fails or {}, [], 1000
        self.state = folder / "state"
        self.state.mkdir()
        self.dump = folder / "dump.rdb"
        have["settings"].update(dir=str(folder), dbfilename="dump.rdb")
        self.settings = {name: int(have["settings"][name]) for name in (REPLICAS, "min-replicas-max-lag")}
        self.patience = dict(have["patience"])
        self.deployment, self.hosts = {**want["deployment"], "me": None}, names(want["deployment"])
        self.sentinels = {endpoint: f"redis{endpoint[9]}" for endpoint in have["sentinels"]}
        old = {0: {"old": "1", "more": "2"}}
        self.nodes = {endpoint: Server(self, host, copy.deepcopy(old)) for endpoint, host in self.hosts.items()}
        self.source = Server(self, "source", {0: {"a": "1", "b": "2"}, 3: {"c": "3"}}, ttl=("b",))
        self.states, self.steps, self.requests, self.renews = [], [], [], False
        if have["journal"]:
            restore_observe.write(self.state, have["journal"])

    # as Servers

    def connect(self, endpoint, seconds):
        assert seconds >= 120
        return self.nodes[endpoint]

    def command(self, endpoint, *words):
        self.do(self.hosts[endpoint], words)

    def together(self, endpoint, *commands):
        for words in commands:
            self.do(self.hosts[endpoint], words)

    def sentinel(self, endpoint, *words):
        if words[0] == "MASTER":
            return ["role-reported", "master"]
        return self.do(endpoint, words)

    def look(self):
        follow = {**usual()[1]["nodes"][R2]}
        return {"nodes": {each: follow if each != R1 else {**follow, "role": "primary"} for each in self.nodes}}

    # what they do

    def do(self, name, words):
        text = " ".join(map(str, words))
        found = [
            error for (who, start), error in self.fails.items() if who == name and f"{text} ".startswith(f"{start} ")
        ]
        error = found[0] if found else None
        self.done.append((name, text, self.journal() is not None))
        if not isinstance(error, (RedisError, Refused)):
            self.obey(name, words)
        if error:
            raise error

    def obey(self, name, words):
        me = self.nodes[R1]
        if words[:2] == ("SET", "cache"):
            self.patience[name] = words[3]
        elif list(words[:2]) == ["CONFIG", "SET"]:
            self.settings[words[2]] = int(words[3])
        elif words[0] == "REPLICAOF":
            if self.renews:
                self.source.replid = "id of the source of a replica"
            me.follows = None if words[1] == "NO" else (words[1], words[2])
        elif words[0] == "BGSAVE":
            self.dump.write_bytes(b"REDIS")

    def loading(self):
        """Return INFO of redis1: what a test says, one after the other, and then that it has all of it."""
        follows = {"role": "slave", "master_port": PORT, "master_link_status": "down", "master_replid": "id of redis1"}
        if self.states:
            found = self.states.pop(0)
            if isinstance(found, Exception):
                raise found
            return {**follows, **found}
        for node in self.nodes.values():
            node.keys = copy.deepcopy(self.source.keys)
        return {**follows, "master_link_status": "up", "master_replid": self.source.replid}

    # as Programs

    def run(self, verb, request=None):
        self.requests += [request] if request else []
        self.do("program", (verb, *([request["from"]] if request else ())))
        if verb == "fetch":
            folder = self.state / "restore"
            folder.mkdir()
            (folder / "dump.rdb").write_bytes(b"REDIS")
            return {"folder": str(folder)}
        return {"id": "4e00c3e7"}

    def copy(self, path, name):
        assert Path(path) == self.dump and self.dump.exists() and name == "copy/dump.rdb"

    # what is asserted

    def journal(self):
        return restore_observe.read(self.state)

    def is_as_before(self):
        """Whether everything is as it was where nobody had begun, and nothing lies about."""
        settings = int(self.have["settings"][REPLICAS]) % 1_000_000
        return (self.settings[REPLICAS], self.nodes[R1].follows, self.journal(), sorted(os.listdir(self.state))) == (
            *(settings, None, None, []),
        ) and self.patience == {each: value % 1_000_000_000 for each, value in self.have["patience"].items()}

    def texts(self, *but):
        return [(name, text) for name, text, _journal in self.done if text.split()[0] not in but]


class Source:
    """A server that has loaded the backup, which it is handed in a folder."""

    world = None

    def __init__(self, folder, login, _settings):
        self.world.do("source", ("login", *login))
        assert os.listdir(folder) == ["dump.rdb"] and os.stat(folder).st_mode & 0o777 == 0o700
        self.port = self.link = PORT
        self.client, self.ended = self.world.source, 0

    def __enter__(self):
        self.world.do("source", ("begin",))
        return self

    def __exit__(self, *_):
        self.world.do("source", ("end",))

    def leave_out(self, only, without):
        self.world.do("source", ("leave out", only, without))


@pytest.fixture
def restored(tmp_path, monkeypatch):
    """Return what takes the plan of a case, and returns the world and what was raised."""
    monkeypatch.setattr(restore_apply, "Source", Source)
    monkeypatch.setattr(time, "sleep", lambda _seconds: None)

    def take(fails=None, change=None, before=None):
        want, have = made(change)
        world = Source.world = World(tmp_path, want, have, fails)
        if before:
            before(world)
        programs = Programs("cistern-redis-backup-redis", str(world.state))
        programs.run, programs.copy = world.run, world.copy
        restore = restore_apply.Restore(world, programs, want, have, world.steps.append)
        world.way_back = lambda: restore.way_back
        try:
            restore.take(plan(want, have))
        except Failed as error:
            return world, str(error)
        return world, None

    return take


REFUSES = {"refuse": ("redis1", f"CONFIG SET {REPLICAS} 1000001"), "take": ("redis1", f"CONFIG SET {REPLICAS} 1")}
HELD = [(each, f"{DOWN} 1000005000") for each in (S1, S2, S3)]
RELEASED = [(each, f"{DOWN} 5000") for each in (S1, S2, S3)]
LOADED = [("redis1", f"REPLICAOF 127.0.0.1 {PORT}"), ("redis1", "REPLICAOF NO ONE")]
FETCHED = [*(("program", "fetch 3810fb4c"), ("source", "login  "), ("source", "begin"), ("source", "leave out [] []"))]
WRITTEN = [(f"redis{number}", "BGSAVE") for number in (1, 2, 3)]
OPENED = [REFUSES["take"], ("redis1", "CONFIG REWRITE")]


def test_what_could_fail_comes_before_what_changes_something(restored):
    world, error = restored()
    assert error is None
    saved = [("redis1", "BGSAVE"), ("program", "store")]
    expected = [*FETCHED, *HELD, REFUSES["refuse"], *saved, *LOADED, *WRITTEN, *OPENED, *RELEASED, ("source", "end")]
    assert world.texts() == expected
    assert world.is_as_before() and world.way_back() == "4e00c3e7"
    rollback_point = Message("RESTORE_ROLLBACK_POINT", "-e redis_restore_from=4e00c3e7")
    assert rollback_point in world.steps
    assert [text for text in world.steps if text != rollback_point] == sentences(world.want, world.have)


def test_the_journal_is_there_from_the_way_back_until_writes_are_taken(restored):
    world, _error = restored()
    there = [(name, text) for name, text, journal in world.done if journal]
    assert there == [*LOADED, *WRITTEN]


def test_a_server_that_keeps_nothing_is_left_without_a_file(restored):
    world, error = restored(change={"have": {"settings": {"save": ""}}})
    assert error is None and world.texts().count(("redis1", "BGSAVE")) == 1 and not world.dump.exists()


def test_the_file_that_a_server_had_stays(restored):
    world, error = restored(
        change={"have": {"settings": {"save": ""}}}, before=lambda world: world.dump.write_bytes(b"old")
    )
    assert error is None and world.dump.read_bytes() == b"REDIS"


def test_where_there_was_nothing_there_is_no_way_back(restored):
    def emptied(world):
        world.nodes[R1].keys = {}

    world, error = restored(before=emptied)
    assert error is None and ("program", "store") not in world.texts() and world.way_back() == ""
    assert [journal for name, text, journal in world.done if text.startswith("REPLICAOF")] == [True, True]


def test_the_server_of_the_backup_gets_the_login_of_the_primary_and_the_request(restored):
    login = {"masteruser": "replica", "masterauth": "geheim"}
    world, error = restored(change={"want": {"only": ["a"], "without": ["b"]}, "have": {"settings": login}})
    assert error is None
    assert world.texts()[1:4:2] == [("source", "login replica geheim"), ("source", "leave out ['a'] ['b']")]


@pytest.mark.parametrize("moment", [None, 1795867201])
def test_the_backup_is_asked_for_as_of_the_moment_that_is_meant(restored, moment):
    source = {"repository": "/srv/other"}
    world, error = restored(change={"want": {"source": source, "snapshot": {"moment": moment}}})
    assert error is None and world.requests == [{"from": "3810fb4c", "moment": moment, "source": source}]


# -- a step that fails before the data is another

LOST = TimeoutError("timed out")


@pytest.mark.parametrize(
    ("where", "error"),
    [
        (("program", "fetch"), Refused("backup 3810fb4c: 6 keys are loaded of 7")),
        (("source", "begin"), Failed("the server for the backup ended")),
        (("source", "leave out"), ConnectionError("gone")),
        ((S1, f"{DOWN} 1000005000"), LOST),
        ((S2, f"{DOWN} 1000005000"), LOST),
        ((S3, f"{DOWN} 1000005000"), RedisError("NOAUTH")),
        (REFUSES["refuse"], LOST),
        (REFUSES["refuse"], RedisError("NOPERM")),
        (("redis1", "BGSAVE"), RedisError("NOPERM")),
        (("program", "store"), Refused("the repository does not answer")),
        # the server may have begun
        (("redis1", "REPLICAOF 127.0.0.1"), LOST),
        (("redis1", "REPLICAOF 127.0.0.1"), RedisError("NOPERM")),
    ],
    ids=lambda value: " ".join(value) if isinstance(value, tuple) else type(value).__name__,
)
def test_what_was_changed_is_put_back(restored, where, error):
    world, found = restored({where: error})
    assert found == Message("RESTORE_FAILED", error, "RESTORE_ROLLED_BACK")
    assert world.is_as_before()


def test_a_run_that_is_told_to_end_puts_back(restored):
    ended = Failed("the run was ended by SIGTERM")
    world, found = restored(before=lambda world: world.states.extend([{}, {"master_sync_read_bytes": 5}, ended]))
    assert found == Message("RESTORE_FAILED", ended, "RESTORE_ROLLED_BACK")
    assert world.is_as_before() and world.texts("SET")[-2:] == [REFUSES["take"], ("source", "end")]


@pytest.mark.parametrize(
    ("settings", "outcome"),
    [
        ({"min-replicas-max-lag": "0"}, Message("RESTORE_CANNOT_BLOCK_WRITES", "min-replicas-max-lag")),
        ({"min-replicas-max-lag": "1"}, None),
        ({"maxmemory": "999"}, Message("RESTORE_EXCEEDS_MAXMEMORY", [0, 0])),
        ({"maxmemory": "1000"}, None),
        ({"databases": "3"}, Message("RESTORE_TOO_FEW_DATABASES", [3, 3])),
        ({"databases": "4"}, None),
    ],
)
def test_what_would_not_do_is_refused_before_the_data_is_touched(restored, settings, outcome):
    world, found = restored(change={"have": {"settings": settings}})
    assert world.is_as_before() and found == outcome
    touched = [text for _name, text in world.texts() if text.startswith(("REPLICAOF", "BGSAVE"))]
    assert bool(touched) is not bool(outcome)


def test_what_cannot_be_put_back_is_named_and_remembered(restored):
    away = {("redis1", "REPLICAOF 127.0.0.1"): LOST, (S2, f"{DOWN} 5000"): ConnectionError("nothing answers")}
    world, found = restored(away)
    assert found == Message("RESTORE_FAILED", ["timed out", "RESTORE_ROLLBACK_INCOMPLETE", "nothing answers"])
    # the rest is put back all the same; the next run goes on
    assert world.settings[REPLICAS] == 1 and world.patience[S1] == world.patience[S3] == 5000
    assert world.nodes[R1].follows is None
    assert world.journal() == {"snapshot": "3810fb4c", "way_back": "4e00c3e7"}


KILLED = {"settings": {REPLICAS: "1000000"}, "patience": {"s1": 1000030000, "s2": 1000005000}}


@pytest.mark.parametrize(
    "where", [("program", "fetch"), (S3, f"{DOWN} 1000005000"), ("program", "store")], ids=" ".join
)
def test_what_a_killed_run_has_left_is_put_back_too(restored, where):
    """It had saved nothing, so the data is that of before: else nobody would take writes, and nothing would say so."""
    world, found = restored({where: RedisError("does not answer")}, {"have": KILLED})
    assert found == Message("RESTORE_FAILED", "does not answer", "RESTORE_ROLLED_BACK")
    assert world.settings[REPLICAS] == 0 and world.is_as_before()


# -- a step that fails when the data may be another

INCOMPLETE = Message("RESTORE_INCOMPLETE", "redis1", "4e00c3e7")
AWAY = {"master_port": 1}


def nothing_is_put_back(world):
    """Whether writes are refused and Sentinels wait, and the journal is there for the next run."""
    assert world.journal()["snapshot"] == "3810fb4c"
    assert world.settings[REPLICAS] >= 1_000_000 and min(world.patience.values()) >= 1_000_000_000
    assert not (world.state / "restore").exists() and not Path(f"{world.state}.restore").exists()
    return True


@pytest.mark.parametrize(
    "states",
    [
        [{}, {"loading": 1}, AWAY],
        [{"loading": 1, "loading_loaded_bytes": 5}, {}, AWAY],
        [{}, {"master_replid": "id of source"}, AWAY],
        [{"loading": 1}, ConnectionError("gone")],
    ],
    ids=["loads", "has loaded", "is that of the backup", "gone"],
)
def test_from_the_loading_on_nothing_is_put_back(restored, states):
    world, found = restored(before=lambda world: world.states.extend(states))
    assert INCOMPLETE in messages_in(found) and nothing_is_put_back(world)
    assert world.texts()[-1] == ("source", "end") and ("redis1", "REPLICAOF NO ONE") not in world.texts()


@pytest.mark.parametrize(
    ("states", "restored_nothing"), [([{"master_sync_read_bytes": 5}] * 9, True), ([{"loading": 1}] * 9, False)]
)
def test_who_does_not_get_on_is_not_waited_for(restored, monkeypatch, states, restored_nothing):
    monkeypatch.setattr(restore_apply, "STALLED", 0)
    world, found = restored(before=lambda world: world.states.extend(states))
    assert found == Message("RESTORE_LOAD_STALLED", "redis1")
    assert (world.is_as_before() and "RESTORE_ROLLED_BACK" in codes_in(found)) is restored_nothing
    assert len(world.states) > 6


def test_one_that_gets_on_is_waited_for(restored, monkeypatch):
    clock = iter(range(0, 10**6, 100))
    monkeypatch.setattr(time, "monotonic", lambda: next(clock))
    monkeypatch.setattr(restore_apply, "STALLED", 250)
    states = [{"master_sync_read_bytes": number} for number in range(20)]
    states += [{"loading": 1, "loading_loaded_bytes": number} for number in range(20)]
    world, error = restored(before=lambda world: world.states.extend(states))
    assert error is None and world.states == []


def test_a_source_that_gets_another_identity_from_its_first_replica_is_taken_from(restored, monkeypatch):
    """As it does where the backup is that of a server that had no replica, and in 6.x always (syncCommand)."""
    monkeypatch.setattr(restore_apply, "STALLED", 0)
    world, error = restored(before=lambda world: setattr(world, "renews", True))
    assert error is None and world.is_as_before()


def test_what_is_of_another_source_is_not_that_of_the_backup(restored, monkeypatch):
    monkeypatch.setattr(restore_apply, "STALLED", 0)
    other = {"master_link_status": "up", "master_replid": "id of an older source"}
    world, found = restored(before=lambda world: world.states.extend([other] * 9))
    assert found == Message("RESTORE_LOAD_STALLED", "redis1") and nothing_is_put_back(world)


def test_a_server_that_somebody_else_changed_is_left_alone(restored):
    world, found = restored(before=lambda world: world.states.append({"role": "master"}))
    assert found == Message("RESTORE_ROLE_CHANGED", "redis1", "RESTORE_ROLLED_BACK")
    assert world.is_as_before()


def away(world):
    world.look = lambda: {"nodes": {R1: {"answers": False}}}


LOADED_ALL = {"role": "slave", "master_port": PORT, "master_link_status": "up", "master_replid": "id of source"}


def fewer(world):
    world.loading()
    del world.nodes[R3].keys[3]["c"]
    world.loading = lambda: LOADED_ALL


@pytest.mark.parametrize(
    ("fails", "before", "outcome"),
    [
        ({("redis1", "REPLICAOF NO"): RedisError("NOPERM")}, None, Message("RESTORE_FAILED", "NOPERM")),
        ({}, away, Message("REDIS_SYNC_TIMEOUT", "REDIS_PRIMARY_UNAVAILABLE", "redis1")),
        ({}, lambda world: setattr(world.nodes[R1], "status", "err"), Message("RESTORE_AOF_REWRITE_FAILED")),
        ({}, fewer, Message("RESTORE_KEY_COUNT_MISMATCH", "redis3", [0, 3, 1])),
    ],
    ids=["load", "in sync", "follow", "compare"],
)
def test_restored_data_is_never_taken_for_that_of_before(restored, monkeypatch, fails, before, outcome):
    monkeypatch.setattr(restore_apply, "ALL", 0)
    world, found = restored(fails, before=before)
    assert found == outcome and INCOMPLETE in messages_in(found) and nothing_is_put_back(world)


@pytest.mark.parametrize(
    "where", [REFUSES["take"], ("redis1", "CONFIG REWRITE"), (S1, f"{DOWN} 5000"), (S3, f"{DOWN} 5000")], ids=" ".join
)
def test_what_fails_at_the_end_leaves_a_restored_backup(restored, where):
    world, found = restored({where: ConnectionError("gone")})
    assert found == Message("RESTORE_FAILED", "gone", "RESTORE_CLEANUP_INCOMPLETE", "playbooks/redis.yml")
    assert world.journal() is None and world.nodes[R1].keys == world.source.keys
    assert world.texts()[-1] == ("source", "end")


@pytest.mark.parametrize(("was", "becomes"), [("ok", "ok"), ("err", "ok"), ("ok", "err")])
def test_an_append_only_file_is_waited_for(restored, monkeypatch, was, becomes):
    """The server writes it anew, which is scheduled first; what it says of the last time is of before until then."""
    monkeypatch.setattr(restore_apply.redis_server, "save", lambda client: client.execute_command("BGSAVE"))

    def busy(world):
        world.nodes[R1].busy, world.nodes[R1].status = [was] * 3, becomes

    world, error = restored(before=busy)
    assert world.nodes[R1].busy == [] and bool(error) is (becomes == "err")


# -- a run that goes on

BEGUN = {
    "primary": None,
    "settled": False,
    "settings": {REPLICAS: "1000001"},
    "patience": {"s1": 1000005000, "s2": 1000005000, "s3": 1000005000},
    "journal": {"snapshot": "3810fb4c", "way_back": "4e00c3e7"},
}


def test_a_run_that_goes_on_keeps_the_way_back(restored):
    world, error = restored(change={"have": BEGUN})
    assert error is None and world.is_as_before() and world.way_back() == "4e00c3e7"
    assert world.texts() == [*FETCHED, *LOADED, *WRITTEN, *OPENED, *RELEASED, ("source", "end")]


@pytest.mark.parametrize(
    "where",
    [("program", "fetch"), ("source", "begin"), ("source", "leave out"), ("redis1", "REPLICAOF 127.0.0.1")],
    ids=" ".join,
)
def test_a_run_that_goes_on_and_fails_early_forgets_nothing(restored, where):
    world, found = restored({where: Refused("no")}, {"have": BEGUN})
    assert messages_in(found) == [Message("RESTORE_FAILED", "no"), INCOMPLETE] and nothing_is_put_back(world)
    assert world.journal() == BEGUN["journal"]
    assert not [text for _name, text in world.texts() if text.startswith(("SET", "CONFIG", "REPLICAOF NO"))]


def test_where_there_was_nothing_no_way_back_is_named(restored):
    begun = {**BEGUN, "journal": {"snapshot": "3810fb4c", "way_back": ""}}
    _world, found = restored({("program", "fetch"): Refused("no")}, {"have": begun})
    assert codes_in(found)[-1] == "RESTORE_INCOMPLETE"


# -- what is compared


@pytest.fixture
def compared(tmp_path):
    """Return what compares servers with a backup of 5 keys in database 0, 2 of which expire; '' where they have it."""
    want, have = usual()
    world = World(tmp_path, want, have)

    def compare(source=None, had=None, **keys):
        restore = restore_apply.Restore(world, None, want, have, None)
        world.source.keys = {0: source or {}}
        world.source.draws = []
        restore._had = {"db0": {"keys": 5, "expires": 2}} if had is None else had
        restore.source = type("Source", (), {"client": world.source})
        for endpoint in world.nodes:
            world.nodes[endpoint].keys = keys.get(world.hosts[endpoint], {0: dict.fromkeys("abcde", "1")})
        try:
            restore.compare({"do": "compare"})
        except Failed as error:
            return str(error)
        return ""

    return compare


def count(number):
    return {f"key{each}": "1" for each in range(number)}


@pytest.mark.parametrize(
    ("keys", "outcome"),
    [
        ({0: count(5)}, None),
        ({0: count(4)}, None),
        # as many as may have expired
        ({0: count(3)}, None),
        ({0: count(2)}, [2, 0, 5]),
        ({0: count(6)}, [6, 0, 5]),
        ({}, [0, 0, 5]),
        ({0: count(5), 12: count(1)}, [1, 12, 0]),
        ({1: count(5)}, [5]),
    ],
)
@pytest.mark.parametrize("host", ["redis1", "redis3"])
def test_each_instance_has_the_keys_of_the_backup(compared, host, keys, outcome):
    found = compared(**{host: keys})
    assert found == (Message("RESTORE_KEY_COUNT_MISMATCH", host, outcome) if outcome else "")


def test_a_database_whose_keys_all_expire_may_be_empty(compared):
    assert compared(had={"db0": {"keys": 5, "expires": 0}, "db7": {"keys": 2, "expires": 2}}) == ""
    assert compared(had={}, redis1={}, redis2={}, redis3={}) == ""


@pytest.mark.parametrize(
    ("source", "outcome"),
    [
        ({"a": "1", "b": "1"}, ""),
        ({"a": "1", "b": "2"}, Message("RESTORE_VALUE_MISMATCH", "b", 0)),
        ({"f": "1"}, Message("RESTORE_VALUE_MISMATCH", "f", 0)),
        # reading it would keep the server busy
        ({"a": "2" * ((1 << 20) + 1)}, ""),
        ({"a": "2" * (1 << 20)}, Message("RESTORE_VALUE_MISMATCH", "a", 0)),
    ],
)
def test_values_are_those_of_the_backup(compared, source, outcome):
    found = compared(source=source)
    assert found == outcome


def test_a_value_that_has_just_expired_is_no_other_one(compared, monkeypatch):
    gone = iter(["one", "other", ""])
    monkeypatch.setattr(restore_apply.value, "digest", lambda *_: next(gone))
    assert compared(source={"a": "1"}) == ""


def test_values_of_each_database_are_compared(restored):
    def other(world):
        world.loading = lambda: LOADED_ALL
        for node in world.nodes.values():
            node.keys = {**copy.deepcopy(world.source.keys), 3: {"c": "4"}}

    world, found = restored(before=other)
    assert found == Message("RESTORE_VALUE_MISMATCH", "c", 3) and nothing_is_put_back(world)


def test_who_was_compared_is_asked_of_its_first_database_again(restored):
    world, error = restored()
    assert error is None and (world.nodes[R1].number, world.source.number) == (0, 0)
