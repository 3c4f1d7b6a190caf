"""What a restore reads, what it remembers, whom it has work for it, and the server that has loaded the backup."""

import io
import json
import os
import shutil
import subprocess
import time
import types

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host import systemd
from ansible_collections.cistern.core.plugins.module_utils.host.errors import Failed, Refused
from ansible_collections.cistern.core.plugins.module_utils.host.programs import Programs
from ansible_collections.cistern.core.plugins.module_utils.redis import client as redis_server
from ansible_collections.cistern.core.plugins.module_utils.redis import conf
from ansible_collections.cistern.core.plugins.module_utils.redis.restore import apply, server
from ansible_collections.cistern.core.plugins.module_utils.redis.restore import observe as restore_observe
from messages import Message, raises

R1, R2 = "192.0.2.11 6379", "192.0.2.12 6379"
S1, S2, S3, S4 = (f"192.0.2.1{number} 26379" for number in (1, 2, 3, 4))
JOURNAL = {"snapshot": "3810fb4c", "way_back": "4e00c3e7"}

# -- what it remembers


def test_a_journal_is_read_as_it_was_written_and_forgotten(tmp_path):
    assert restore_observe.read(tmp_path) is None
    restore_observe.write(tmp_path, {"snapshot": "0", "way_back": ""})
    restore_observe.write(tmp_path, JOURNAL)
    assert restore_observe.read(tmp_path) == JOURNAL
    [file] = tmp_path.iterdir()
    assert file.name == "journal.json" and file.stat().st_mode & 0o777 == 0o600
    for _each in range(2):
        restore_observe.forget(tmp_path)
        assert restore_observe.read(tmp_path) is None and list(tmp_path.iterdir()) == []


# -- what it reads


class Servers:
    """Two instances; Sentinels that answer with settings, or an error."""

    def __init__(self, answers, sentinels=(), own_answers=True):
        nodes = [{"host": f"redis{number}", "address": f"192.0.2.1{number}", "port": 6379} for number in (1, 2)]
        self.deployment = {"name": "cache", "me": None, "initial": R1, "nodes": nodes, "sentinels": []}
        self.answers, self.connected, self.running = answers, [], {"maxmemory": "0", "min-replicas-to-write": "1"}
        own = {"answers": True, "role": "primary", "of": None, "replicas": [R2], "keys": 1, "history": ["a", "b"]}
        other = {**own, "role": "replica", "of": R1, "replicas": []}
        own = own if own_answers else {"answers": False, "why": "nothing answers"}
        watches = {"answers": True, "primary": R1, "flags": ["master"], "replicas": [R2]}
        self.view = {"nodes": {R1: own, R2: other}, "sentinels": dict.fromkeys(sentinels, watches)}

    def look(self):
        return self.view

    def connect(self, endpoint, seconds):
        self.connected.append((endpoint, seconds))
        return self

    def sentinel(self, endpoint, *words):
        assert words == ("MASTER", "cache")
        answer = self.answers[endpoint]
        if isinstance(answer, Exception):
            raise answer
        return answer


def test_what_there_is(tmp_path, monkeypatch):
    monkeypatch.setattr(redis_server, "running", lambda client: client.running)
    restore_observe.write(tmp_path, JOURNAL)
    silent = (redis_server.RedisError("No such master"), ConnectionError("gone"), redis_server.WrongPassword("no"))
    answers = dict(zip((S2, S3, S4), silent))
    servers = Servers(
        {S1: ["name", "cache", "down-after-milliseconds", "1000005000"], **answers}, sentinels=[S1, S2, S3, S4]
    )
    found = restore_observe.observe(servers, R1, str(tmp_path), 0)
    assert (found["primary"], found["settled"]) == (R1, True) and found["why"]
    assert found["settings"] == servers.running and [endpoint for endpoint, _seconds in servers.connected] == [R1]
    assert found["patience"] == {S1: 1000005000, S2: None, S3: None, S4: None}
    assert found["journal"] == JOURNAL and found["nodes"] is servers.view["nodes"]


def test_who_does_not_answer_has_no_settings(tmp_path):
    servers = Servers({}, own_answers=False)
    found = restore_observe.observe(servers, R1, str(tmp_path), 0)
    assert (found["settings"], servers.connected, found["patience"], found["journal"]) == ({}, [], {}, None)


def test_a_sentinel_may_fail_over_again_when_it_knows_that_the_primary_is_one(monkeypatch):
    """It would fail over at once from one that was a replica for longer than it now waits."""
    said = []

    class Seen:
        deployment, reported = {"name": "cache", "me": R1}, ["slave", "slave", "master"]

        def sentinel(self, _endpoint, *words):
            said.append(words[0])
            return ["role-reported", self.reported.pop(0)] if words[0] == "MASTER" else "OK"

    monkeypatch.setattr(time, "sleep", lambda _seconds: None)
    want = {"deployment": Seen.deployment}
    restore = apply.Restore(Seen(), None, want, {"journal": None}, None)
    restore.release({"do": "release", "endpoint": S1, "to": 5000})
    assert said == ["MASTER", "MASTER", "MASTER", "SET"]


# -- the programs

SECRET = "open-sesame-open"
SOURCE = {"repository": "s3:https://s3.example.net/x", "repository.password": f"{SECRET}\n"}


@pytest.fixture
def unit(tmp_path, monkeypatch):
    """Return a unit that starts: what it reads, what it leaves, and whether systemd takes it for well."""

    class Unit:
        state, found, failure = tmp_path / "state", {"ok": True, "text": "3 backups"}, None
        started, request, mode, owner = [], None, None, None

        def __init__(self):
            self.state.mkdir()
            self.programs = Programs("cistern-redis-backup-redis", str(self.state))

        def start(self, verb, *units, seconds=None):
            self.started.append((verb, *units))
            path = self.state / "request.json"
            state = path.stat()
            self.request, self.mode = json.loads(path.read_text("utf-8")), state.st_mode & 0o777
            self.owner = (state.st_uid, state.st_gid)
            if self.found:
                [name] = units
                file = self.state / f"{name.split('@')[1].removesuffix('.service')}.json"
                file.write_text(json.dumps(self.found), "utf-8")
                path.unlink()
            if self.failure:
                raise self.failure

    found = Unit()
    monkeypatch.setattr(systemd, "do", found.start)
    return found


def test_a_program_gets_its_request_and_returns_its_result(unit):
    if os.geteuid() == 0:
        os.chown(unit.state, 12345, 12346)
    owner = unit.state.stat()
    assert unit.programs.run("fetch", {"from": "3810fb4c", "source": SOURCE}) == unit.found
    assert unit.started == [("start", "cistern-redis-backup-redis@fetch.service")]
    assert unit.request.pop("id") and unit.request == {"from": "3810fb4c", "source": SOURCE} and unit.mode == 0o600
    assert unit.owner == (owner.st_uid, owner.st_gid)
    unit.programs.run("store")
    assert unit.request == {}


def test_a_program_that_fails_says_why(unit):
    unit.found, unit.failure = {"ok": False, "text": "the repository does not answer"}, RuntimeError("systemctl failed")
    with pytest.raises(Refused, match="^the repository does not answer$"):
        unit.programs.run("list")
    # one that failed and was taken for well
    unit.failure = None
    with pytest.raises(Refused, match="^the repository does not answer$"):
        unit.programs.run("list")


def test_who_has_done_its_work_and_does_not_end_has_failed(unit):
    unit.failure = RuntimeError("systemctl start x failed: Job timed out.")
    with pytest.raises(Refused, match=r"^systemctl start x failed: Job timed out\.$"):
        unit.programs.run("list")


@pytest.mark.parametrize(
    ("failure", "outcome"),
    [
        (RuntimeError("systemctl start x failed: Unit x not found."), "systemctl start x failed: Unit x not found."),
        (None, Message("BACKUP_JOB_NO_RESULT", "journalctl -u cistern-redis-backup-redis@list.service")),
    ],
)
@pytest.mark.parametrize("seconds", [3600, 1.5, 0.5, 0])
def test_what_an_earlier_run_left_is_not_taken_for_that_of_this_one(unit, failure, outcome, seconds):
    earlier = unit.state / "list.json"
    earlier.write_text(json.dumps({"ok": True, "text": "9 backups", "snapshots": []}), "utf-8")
    os.utime(earlier, (time.time() - seconds,) * 2)
    unit.found, unit.failure = None, failure
    with pytest.raises(Refused) as refused:
        unit.programs.run("list", {"source": SOURCE})
    assert str(refused.value) == outcome and SECRET not in str(refused.value)


@pytest.mark.parametrize("failure", [RuntimeError("Unit x not found."), KeyboardInterrupt(), None])
def test_a_request_that_nobody_read_does_not_stay(unit, failure):
    """It may have the secrets of a repository, and the next program would do what it says."""
    unit.found, unit.failure = None, failure
    with pytest.raises((Refused, KeyboardInterrupt)):
        unit.programs.run("fetch", {"from": "3810fb4c", "source": SOURCE})
    assert [file for file in unit.state.iterdir() if SECRET in file.read_text("utf-8")] == []
    assert unit.request["source"] == SOURCE and not (unit.state / "request.json").exists()


@pytest.mark.parametrize(
    ("first", "is_asked_again"),
    [
        ({"ok": True, "asked": "that of a module that was killed"}, True),
        ({"ok": False, "asked": "that of a module that was killed"}, True),
        # by its timer
        ({"ok": True, "asked": ""}, True),
        # it waited too long for another one, and has read nothing
        ({"ok": False, "asked": ""}, False),
        # a program of before
        ({"ok": True}, False),
    ],
)
def test_a_unit_that_has_answered_somebody_else_is_asked_again(unit, monkeypatch, first, is_asked_again):
    answers = [{"text": "first", **first}, {"ok": True, "text": "second"}]

    def start(*words, seconds):
        unit.found = answers.pop(0)
        unit.start(*words)

    monkeypatch.setattr(systemd, "do", start)
    if is_asked_again or first["ok"]:
        assert unit.programs.run("fetch", {"from": "3810fb4c"})["text"] == ("second" if is_asked_again else "first")
    else:
        with pytest.raises(Refused, match="^first$"):
            unit.programs.run("fetch", {"from": "3810fb4c"})


def test_where_there_are_no_backups_it_is_said_how_they_are_made(tmp_path, unit):
    programs = Programs("cistern-redis-backup-redis", str(tmp_path / "none"))
    with raises(Refused, "BACKUP_NOT_INSTALLED", "/none", "playbooks/redis_backup.yml"):
        programs.run("list", {"source": SOURCE})
    assert unit.started == [] and not (tmp_path / "none").exists()


def test_the_present_data_is_laid_where_the_program_alone_reads_it(tmp_path, unit):
    (tmp_path / "dump.rdb").write_bytes(b"REDIS")
    unit.programs.copy(str(tmp_path / "dump.rdb"), "copy/dump.rdb")
    folder = unit.state / "copy"
    assert (folder / "dump.rdb").read_bytes() == b"REDIS" and (tmp_path / "dump.rdb").exists()
    assert (folder.stat().st_mode & 0o777, (folder / "dump.rdb").stat().st_mode & 0o777) == (0o700, 0o600)


def test_the_present_data_is_not_copied_where_it_would_fill_the_disk(tmp_path, unit, monkeypatch):
    (tmp_path / "dump.rdb").write_bytes(b"REDIS")
    free = [5 + (256 << 20), 4 + (256 << 20)]
    monkeypatch.setattr(shutil, "disk_usage", lambda _path: types.SimpleNamespace(free=free.pop(0)))
    unit.programs.copy(str(tmp_path / "dump.rdb"), "copy/one.rdb")
    with raises(Refused, "BACKUP_NO_SPACE"):
        unit.programs.copy(str(tmp_path / "dump.rdb"), "copy/other.rdb")
    assert [file.name for file in (unit.state / "copy").iterdir()] == ["one.rdb"]


# -- the server that has loaded the backup


def test_any_word_is_read_by_the_server_as_it_was_written():
    every = [bytes([number]).decode("utf-8", "surrogateescape") for number in range(256)]
    texts = [*every, "".join(every), "schlüssel €", "# no comment", " a  b ", 'a"b', "a'b", "a\\x41\\n", "", '" x']
    for text in texts:
        line = server._quoted(text)
        assert conf.split_arguments(f"requirepass {line}") == ["requirepass", text]
        # nothing of it ends the line, or is no ASCII for a locale to stumble over
        assert line.isascii() and line.isprintable()


@pytest.mark.parametrize(
    ("key", "keeps", "drops", "out"),
    [
        (b"a:1", [], [], False),
        (b"a:1", ["a:[^:]+"], [], False),
        (b"a:1:2", ["a:[^:]+"], [], True),
        (b"xa:1", ["a:[^:]+"], [], True),
        (b"b:1", ["a:[^:]+", "b:[^:]+"], [], False),
        (b"a:1", [], ["a:[^:]+"], True),
        (b"a:1:2", [], ["a:[^:]+"], False),
        # what is named in both is left out
        (b"a:1", ["a:[^:]+"], ["a:1"], True),
        (b"a:2", ["a:[^:]+"], ["a:1"], False),
        # keys are bytes
        (b"a:\n\xff", ["a:.+"], [], False),
        ("a:ü".encode(), ["a:ü"], [], False),
    ],
)
def test_which_keys_are_left_out(key, keeps, drops, out):
    source = server.Source.__new__(server.Source)
    source.client = Client({0: [key.decode("utf-8", "surrogateescape")]})
    source.leave_out(keeps, drops)
    assert source.client.keys == {0: [] if out else [key.decode("utf-8", "surrogateescape")]}


class Client:
    """A server with {number: keys}, which pages through them by two."""

    def __init__(self, keys):
        self.keys, self.number, self.done = keys, None, []

    def info(self, section):
        assert section == "keyspace"
        return {f"db{number}": {"keys": len(keys), "expires": 0} for number, keys in self.keys.items()}

    def execute_command(self, command, *words):
        self.done.append((command, *words))
        if command == "SELECT":
            self.number = words[0]
            return "OK"
        if command == "SCAN":
            cursor, keys = int(words[0]), sorted(self.pages)
            return [str(cursor + 2 if cursor + 2 < len(keys) else 0), keys[cursor : cursor + 2]]
        assert command == "UNLINK" and words
        self.keys[self.number] = [key for key in self.keys[self.number] if key not in words]
        return len(words)

    @property
    def pages(self):
        """The keys as they were: a scan goes on where it was."""
        return self.__dict__.setdefault(f"pages{self.number}", list(self.keys[self.number]))


def test_keys_of_every_database_are_left_out():
    source = server.Source.__new__(server.Source)
    source.client = Client({0: ["a:1", "a:2", "b:1", "c:1", "a:3"], 12: ["b:2"], 3: ["a:4", "b:\udcff"]})
    source.leave_out([], ["a:[^:]+"])
    assert source.client.keys == {0: ["b:1", "c:1"], 12: ["b:2"], 3: ["b:\udcff"]}
    # what follows asks of the first one
    assert source.client.number == 0


def test_where_all_is_restored_nobody_looks_at_keys():
    source = server.Source.__new__(server.Source)
    source.client = Client({0: ["a"]})
    source.leave_out([], [])
    assert {command for command, *_words in source.client.done} <= {"SELECT"}


def test_databases_that_have_keys():
    client = types.SimpleNamespace(info=lambda _section: {"db0": {"keys": 3, "expires": 1}, "db11": {"keys": 2}})
    assert server.keyspace(client) == {0: 3, 11: 2}


class Process:
    """A server that was begun: what it is started with, and what it reads on its standard input."""

    def __init__(self, output=""):
        self.stdin, self.stdout, self.ended, self.killed = Pipe(), io.StringIO(output), 1 if output else None, 0

    def __call__(self, words, **options):
        self.words, self.options = words, options
        return self

    def poll(self):
        return self.ended

    def kill(self):
        self.killed += 1

    def wait(self):
        return self.ended


class Pipe(io.StringIO):
    text = ""

    def close(self):
        self.text = self.text or self.getvalue()
        super().close()


@pytest.fixture
def begun(tmp_path, monkeypatch):
    """Return what begins a source: (the source, its process)."""
    account = types.SimpleNamespace(pw_uid=os.geteuid(), pw_gid=os.getegid())
    monkeypatch.setattr(server.pwd, "getpwnam", lambda name: account if name == "redis" else None)
    folder = tmp_path / "restore"

    def begin(login=("", ""), output="", loading=0):
        folder.mkdir(exist_ok=True)
        (folder / "dump.rdb").write_bytes(b"REDIS")
        process = Process(output)
        monkeypatch.setattr(subprocess, "Popen", process)
        source = server.Source(str(folder), login)
        client, source.client = source.client, types.SimpleNamespace(info=lambda _section: {"loading": loading})
        begin.source, begin.process, begin.folder, begin.client = source, process, folder, client
        return source.__enter__()

    return begin


def settings(process):
    return [conf.split_arguments(line) for line in process.stdin.text.splitlines()]


def test_the_source_gets_its_settings_and_no_argument(begun):
    source = begun()
    assert begun.process.words == ["setpriv", "--pdeathsig", "KILL", "/usr/bin/redis-server", "-"]
    assert begun.process.options["user"] == os.geteuid() and begun.process.options["extra_groups"] == []
    assert begun.client._where["password"] is None and 1024 <= source.port < 65536
    found = {name: words for name, *words in settings(begun.process)}
    assert found["bind"] == ["127.0.0.1"] and found["port"] == [str(source.port)] and found["dir"] == [source.folder]
    assert (found["save"], found["appendonly"], found["maxmemory"]) == ([""], ["no"], ["0"])
    assert not {"requirepass", "user", "masterauth"} & set(found)
    source.__exit__()
    assert begun.process.killed and begun.process.stdout.closed and not begun.folder.exists()


@pytest.mark.parametrize("user", ["", "replica", "re'plica ü"])
def test_its_passwords_are_in_no_argument(begun, user):
    password = 'ge "heim" \\ \udcff'
    begun((user, password))
    assert begun.client._where["password"] == password
    found = settings(begun.process)
    assert ["requirepass", password] in found
    users = [words for name, *words in found if name == "user"]
    # no rule that 6.0 does not know
    assert users == ([[user, "on", f">{password}", "~*", "+@all"]] if user else [])
    assert "heim" not in f"{begun.process.words} {begun.process.options}"


def test_a_source_that_ends_says_why_without_what_is_secret(begun):
    line = "requirepass \"geheim\" and user replica on '>geheim'"
    output = (
        f"*** FATAL CONFIG FILE ERROR ***\nReading the configuration file, at line 14\n>>> '{line}'\nwrong number\n"
    )
    with pytest.raises(Failed) as failed:
        begun(("replica", "geheim"), output)
    assert failed.value == Message("RESTORE_TEMPORARY_SERVER_FAILED", "Reading the configuration file, at line 14")
    assert str(failed.value).endswith("wrong number") and "geheim" not in str(failed.value)
    assert begun.process.killed and not begun.folder.exists()


def test_a_source_that_does_not_load_is_ended(begun, monkeypatch):
    monkeypatch.setattr(server, "LOAD_SECONDS", 0.1)
    with raises(Failed, "RESTORE_TEMPORARY_SERVER_TIMEOUT", 0.1):
        begun(loading=1)
    assert begun.process.killed and not begun.folder.exists()


def test_a_source_that_ends_before_it_reads_says_why(begun, monkeypatch):
    monkeypatch.setattr(Pipe, "write", lambda *_: (_ for _ in ()).throw(BrokenPipeError("Broken pipe")))
    with raises(Failed, "RESTORE_TEMPORARY_SERVER_FAILED", "setpriv: failed to execute"):
        begun(output="setpriv: failed to execute /usr/bin/redis-server\n")
