"""What is asked of a restore: its module, the filters of its request and of lists, and when two values are the same."""

import re
import signal
import types

import pytest
import redis
from ansible_collections.cistern.core.plugins.module_utils.host.errors import Failed, Refused
from ansible_collections.cistern.core.plugins.module_utils.redis import value
from ansible_collections.cistern.core.plugins.module_utils.redis.client import RedisError, WrongPassword
from ansible_collections.cistern.core.plugins.modules import redis_restore
from ansible_collections.cistern.core.plugins.plugin_utils.model.redis_backup import (
    describe_source,
    format_backups,
    select_families,
)
from messages import Message, raises

NOON = 1795867200  # 2026-11-28 12:00 UTC
R1, R2 = "192.0.2.11 6379", "192.0.2.12 6379"
S1 = "192.0.2.11 26379"
SECRETS = {"password": "geheim-one", "sentinel_password": "geheim-two"}

# -- the module


class Ended(Exception):
    """The module has ended, with this result."""


def deployment():
    nodes = [{"host": f"redis{number}", "address": f"192.0.2.1{number}", "port": 6379} for number in (1, 2)]
    return {
        "name": "cache",
        "mode": "sentinel",
        "me": R1,
        "initial": R1,
        "nodes": nodes,
        "sentinels": [{**nodes[0], "port": 26379}],
    }


def observed():
    node = {"answers": True, "role": "replica", "of": R1, "link": True, "syncs": False, "loading": False, "offset": 1}
    return {
        "primary": R1,
        "settled": True,
        "why": "the Sentinels say so",
        "nodes": {R1: {**node, "role": "primary"}, R2: node},
        "sentinels": {S1: {"answers": True, "primary": R1, "flags": ["master"], "replicas": [R2]}},
        "settings": {"min-replicas-to-write": "1", "min-replicas-max-lag": "10"},
        "patience": {S1: 5000},
        "journal": None,
    }


@pytest.fixture
def module(monkeypatch, tmp_path):
    """Return what runs the module, and then has what was asked of the programs, and the steps that were taken."""

    def run(have=None, check=False, programs=None, take=None, **options):
        run.asked, run.taken, run.signals = [], [], {}

        class Programs:
            def __init__(self, unit, state):
                assert (unit, state) == ("cistern-redis-backup-redis", str(tmp_path))
                self.state = state

            def run(self, verb, request):
                run.asked.append((verb, request))
                if programs:
                    raise programs
                found = {"id": request.get("from", ""), "at": NOON, "keys": 7}
                return {"ok": True, "snapshots": [found, found], "snapshot": found if found["id"] else None}

        class Restore:
            def __init__(self, servers, _programs, want, _have, report):
                self.servers, self.want, self.report, self.way_back = servers, want, report, ""

            def take(self, steps, _check_keys):
                for step in steps:
                    if take and step["do"] == "load":
                        raise take
                    run.taken.append(step["do"])
                    self.report(step["do"])
                self.way_back = "4e00c3e7"

        def observe(_servers, me, state):
            assert (me, state) == (R1, str(tmp_path))
            if isinstance(have, Exception):
                raise have
            return {**observed(), **(have or {})}

        given = {"deployment": deployment(), "unit": "cistern-redis-backup-redis", "state": str(tmp_path), **SECRETS}
        params = {
            name: {**given, **options}.get(name, spec.get("default")) for name, spec in redis_restore.SPEC.items()
        }
        fake = types.SimpleNamespace(params=params, check_mode=check, exit_json=ends(False), fail_json=ends(True))
        for name, stand_in in (
            ("Programs", Programs),
            ("Restore", Restore),
            ("observe", observe),
            ("AnsibleModule", lambda **_: fake),
        ):
            monkeypatch.setattr(redis_restore, name, stand_in)
        monkeypatch.setattr(redis_restore.signal, "signal", run.signals.__setitem__)
        monkeypatch.setattr(redis_restore.os, "umask", lambda _mask: None)
        with pytest.raises(Ended) as ended:
            redis_restore.main()
        [result] = ended.value.args
        assert not [secret for secret in SECRETS.values() if secret in str(result)]
        return result

    return run


def ends(failed):
    def end(**result):
        raise Ended({"failed": failed, **result})

    return end


def test_where_no_backup_is_named_they_are_listed(module):
    source = {"repository": "/srv/other", "repository.password": "geheim"}
    for check in (False, True):
        # also where no server answers
        result = module(ConnectionError("nothing answers"), check, source=source, series="other")
        assert module.asked == [("list", {"source": {**source, "series": "other"}})] and module.taken == []
        assert (result["failed"], result["changed"], result["steps"], result["acted"]) == (False, False, [], True)
        assert [each["keys"] for each in result["snapshots"]] == [7, 7]


def test_where_another_one_is_primary_nothing_is_asked_of_the_repository(module):
    result = module({"primary": R2}, backup="latest")
    assert module.asked == [] and module.taken == []
    assert (result["failed"], result["changed"], result["acted"]) == (False, False, False)
    assert (result["why"], result["way_back"]) == (Message("RESTORE_ON_OTHER_HOST", "redis2"), "")
    result = module({"primary": None, "settled": False, "why": "a failover is in progress"}, backup="latest")
    assert (result["acted"], result["why"]) == (False, "a failover is in progress")


def test_check_mode_tells_the_steps_and_takes_none(module):
    result = module(check=True, backup="3810fb4c", only=["a"])
    assert module.taken == [] and module.asked == [("list", {"from": "3810fb4c", "source": None})]
    assert (result["failed"], result["changed"], result["acted"], result["way_back"]) == (False, True, True, "")
    assert result["steps"] == [
        Message("RESTORE_FETCH", "3810fb4c", 7, "redis1"),
        Message("RESTORE_SUSPEND_FAILOVER", "redis1"),
        Message("RESTORE_BLOCK_WRITES", "redis1"),
        Message("RESTORE_SAVE_CURRENT_DATA", "redis1"),
        Message("RESTORE_LOAD_FILTERED", "3810fb4c", 7, "redis1"),
        Message("RESTORE_WAIT_FOR_REPLICAS", "redis2"),
        Message("RESTORE_VERIFY", "redis1", "redis2"),
        Message("RESTORE_ALLOW_WRITES", "redis1"),
        Message("RESTORE_RESUME_FAILOVER", "redis1"),
    ]


def test_the_steps_are_taken_and_the_way_back_is_told(module):
    result = module(backup="latest")
    taken = ["fetch", "hold", "close", "save", "load", "follow", "compare", "open", "release"]
    assert module.taken == taken and result["steps"] == taken
    assert (result["failed"], result["changed"], result["acted"], result["way_back"]) == (False, True, True, "4e00c3e7")
    assert module.asked == [("list", {"from": "latest", "source": None})]


@pytest.mark.parametrize(
    ("journal", "backup", "meant"),
    [
        (None, "latest", "latest"),
        # a backup may have been taken since, of what is half restored
        ({"snapshot": "3810fb4c", "way_back": "4e00c3e7"}, "latest", "3810fb4c"),
        ({"snapshot": "3810fb4c", "way_back": "4e00c3e7"}, "4e00c3e7", "4e00c3e7"),
        ({"snapshot": "3810fb4c", "way_back": ""}, "2026-11-28 20:15", "2026-11-28 20:15"),
        ({}, "latest", "latest"),
    ],
)
def test_a_run_that_goes_on_means_the_backup_that_it_meant(module, journal, backup, meant):
    for check in (False, True):
        module({"journal": journal, "primary": None, "settled": False} if journal else {}, check, backup=backup)
        assert [request["from"] for _verb, request in module.asked] == [meant]


@pytest.mark.parametrize(
    ("options", "outcome"),
    [
        ({"have": {"settled": False, "why": "nobody agrees"}}, Message("RESTORE_FAILED", "nobody agrees")),
        ({"programs": Refused("[BACKUP_NOT_INSTALLED] /state")}, Message("BACKUP_NOT_INSTALLED", "/state")),
        ({"have": Failed("[RESTORE_INTERRUPTED] SIGTERM")}, Message("RESTORE_INTERRUPTED", "SIGTERM")),
        ({"have": ConnectionError("nothing answers")}, Message("RESTORE_FAILED", "nothing answers")),
        ({"have": WrongPassword("WRONGPASS")}, Message("RESTORE_FAILED", "WRONGPASS")),
        ({"have": RedisError("NOPERM")}, Message("RESTORE_FAILED", "NOPERM")),
    ],
)
def test_what_is_refused_has_changed_nothing(module, options, outcome):
    result = module(**options, backup="latest")
    assert result["failed"] and result["msg"] == outcome and result["steps"] == [] and module.taken == []
    assert not result.get("changed")


def test_a_failure_says_what_was_done_until_then(module):
    failed = Failed("gone. redis1 takes no writes")
    result = module(take=failed, backup="latest")
    assert result["failed"] and result["changed"] and result["msg"] == str(failed)
    assert result["steps"] == ["fetch", "hold", "close", "save"]


@pytest.mark.parametrize("number", [signal.SIGTERM, signal.SIGHUP, signal.SIGINT])
def test_a_run_that_is_told_to_end_fails_in_order(module, number):
    module(backup="latest")
    with raises(Failed, "RESTORE_INTERRUPTED", number.name):
        module.signals[number](number, None)


# -- the filters

DECLARED = {"pictures": {"key": "pictures:{user_id}.{size}", "ttl": 60}, "online_users": None}


@pytest.mark.parametrize(
    ("names", "only", "without"),
    [
        ("", [], []),
        (None, [], []),
        (" , ,", [], []),
        ("user_online", ["user_online:[^:]+"], []),
        ("-user_online", [], ["user_online:[^:]+"]),
        (" unread_count ,-user_online, ", ["unread_count:[^:]+"], ["user_online:[^:]+"]),
        ("user_online,unread_count", ["user_online:[^:]+", "unread_count:[^:]+"], []),
        # of the inventory; a point is a point
        ("pictures", [r"pictures:[^:]+\.[^:]+"], []),
    ],
)
def test_families_are_those_that_are_named(names, only, without):
    assert select_families(names, DECLARED) == {"only": only, "without": without, "errors": []}


@pytest.mark.parametrize(
    ("names", "error"),
    [
        ("user_onlin", ["user_onlin", "user_online"]),
        ("-user_onlin", ["user_onlin", "user_online"]),
        ("zzzz", ["zzzz"]),
        # which the inventory takes away
        ("online_users", ["online_users"]),
        ("user_profile:*", ["user_profile:*", "user_profile"]),
        ("-", []),
    ],
)
def test_a_family_that_is_not_there_is_told(names, error):
    found = select_families(f"unread_count,{names}", DECLARED)
    assert found["errors"] == [Message("RESTORE_UNKNOWN_FAMILY", ["redis_restore_families", *error])]
    assert (found["only"], found["without"]) == (["unread_count:[^:]+"], [])


def test_each_wrong_family_is_told():
    assert len(select_families("a1b2,-c3d4", None)["errors"]) == 2


def test_a_family_is_restored_by_the_keys_that_it_has():
    [only] = select_families("pictures", DECLARED)["only"]
    keys = ("pictures:7.png", "pictures:7xpng", "pictures:7:8.png", "x:pictures:7.png")
    assert [key for key in keys if re.fullmatch(only, key)] == ["pictures:7.png"]


def test_the_repository_of_another_deployment_is_handed_over_with_its_secrets():
    declared = {
        "repository": "sftp:backup@vault.example.net:/srv/cache",
        "password": "open-sesame-open",
        "environment": {"A": "b"},
        "ssh_key": "\n-----BEGIN-----\nx\n-----END-----\n\n",
        "known_hosts": "vault.example.net ssh-ed25519 x",
        "schedule": "daily",
    }
    assert describe_source(declared) == {
        "repository": declared["repository"],
        "environment": {"A": "b"},
        "known_hosts": declared["known_hosts"],
        "repository.password": "open-sesame-open\n",
        "ssh.key": "-----BEGIN-----\nx\n-----END-----\n",
    }


def test_a_repository_without_a_key_is_handed_over_too():
    found = describe_source({"repository": "/srv/backup", "password": "x", "environment": None})
    assert (found["environment"], found["known_hosts"], found["ssh.key"]) == ({}, "", "")
    assert found["repository.password"] == "x\n"


def test_a_list_has_a_line_for_each_backup():
    taken = {"id": "3810fb4c", "at": NOON, "keys": 7, "bytes": 3 << 19, "redis": "7.0.15", "host": "redis2"}
    assert format_backups([]) == [Message("BACKUP_REPOSITORY_EMPTY")]
    [line] = format_backups([taken])
    assert re.search(r"3810fb4c +2026-11-28 12:00:00 UTC +7 .* 1\.5 .* 7\.0\.15 .*redis2", line)
    variants = [{**taken, "verified": verified, "kept": kept} for verified in (0, 1.0) for kept in (False, True)]
    lines = format_backups(variants)
    assert lines[0] == line and len(set(lines)) == 4 and all(each.startswith(line) for each in lines)
    # A snapshot from another program has no tags.
    [untagged] = format_backups([{"id": "3810fb4c", "at": NOON}])
    assert untagged.startswith("3810fb4c  2026-11-28 12:00:00 UTC") and untagged.count("?") == 3


# -- when two values are the same


def digest(kind, found):
    """Return the digest of a value of a kind, as a server answers it; an error is raised."""

    def call(command, key, *more):
        assert key == "a"
        if command == "TYPE":
            return kind
        name = kind.decode() if isinstance(kind, bytes) else kind
        assert (command, *more) == value.READS[name]
        if isinstance(found, Exception):
            raise found
        return found

    return value.digest(call, "a")


@pytest.mark.parametrize(
    ("kind", "one", "other", "same"),
    [
        # a flat list by one client, a mapping by the other
        ("hash", {b"a": b"1", b"b": b"2"}, [b"b", b"2", b"a", b"1"], True),
        ("hash", [b"a", b"1", b"b", b"2"], [b"b", b"2", b"a", b"1"], True),
        ("hash", {b"a": b"1", b"b": b"2"}, [b"a", b"2", b"b", b"1"], False),
        ("hash", [b"a", b"1"], [b"a", b"1", b"b", b"2"], False),
        ("set", {b"a", b"b", b"c"}, [b"c", b"b", b"a"], True),
        ("set", [b"a", b"b"], [b"a", b"c"], False),
        ("list", [b"a", b"b"], [b"a", b"b"], True),
        ("list", [b"a", b"b"], [b"b", b"a"], False),
        ("list", [b"ab"], [b"a", b"b"], False),
        ("zset", [b"a", b"1", b"b", b"2"], [b"a", b"1", b"b", b"2"], True),
        ("zset", [b"a", b"1"], [b"a", b"2"], False),
        ("stream", [[b"1-0", [b"a", b"1"]]], [[b"1-0", [b"a", b"1"]]], True),
        ("stream", [[b"1-0", [b"a", b"1"]]], [[b"1-1", [b"a", b"1"]]], False),
        ("string", b"\x00\xff", b"\x00\xff", True),
        ("string", b"\x00\xff", b"\x00\xfe", False),
        ("string", "\udcff", "\udcff", True),
        ("string", "\udcff", "\udcfe", False),
    ],
)
def test_two_values_are_the_same_whatever_order_they_are_told_in(kind, one, other, same):
    assert digest(kind, one) and digest(kind, other)
    assert (digest(kind, one) == digest(kind, other)) is same
    # a client may give bytes for the type, too
    assert digest(kind.encode(), one) == digest(kind, one)


def test_values_of_two_types_are_never_the_same():
    found = {digest(kind, [b"a", b"1"]) for kind in ("list", "set", "hash", "zset")}
    assert len(found) == 4 and all(re.fullmatch("[0-9a-f]{32}", each) for each in found)


@pytest.mark.parametrize("empty", [b"", ""])
def test_an_empty_text_is_a_value(empty):
    assert digest("string", empty) and digest("string", empty) != digest("string", b" ")


@pytest.mark.parametrize(
    ("kind", "found"),
    [
        ("none", None),
        # of a module
        (b"ReJSON-RL", b"{}"),
        # gone between the two questions
        ("string", None),
        *((kind, []) for kind in ("list", "set", "zset", "hash", "stream")),
        ("hash", {}),
        ("set", set()),
        # another type between them, as either client tells it
        ("string", RedisError("WRONGTYPE Operation against a key holding the wrong kind of value")),
        (b"hash", redis.ResponseError("WRONGTYPE Operation against a key holding the wrong kind of value")),
    ],
)
def test_what_cannot_be_compared_has_no_digest(kind, found):
    assert digest(kind, found) == ""


@pytest.mark.parametrize("error", [RedisError("NOPERM"), ConnectionError("gone"), redis.TimeoutError("timed out")])
def test_a_server_that_fails_is_no_value(error):
    with pytest.raises(type(error)):
        digest("string", error)


@pytest.mark.parametrize("key", ["ü\udcff", b"\xff\x00"])
def test_a_key_may_be_any_bytes(key):
    asked = []

    def call(command, name, *_more):
        asked.append(name)
        return "string" if command == "TYPE" else b"1"

    assert value.digest(call, key) == digest("string", b"1") and asked == [key, key]
