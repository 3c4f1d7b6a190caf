"""A cache that is a cluster: each of its servers has the keys of its own slots, and all of them are one cache."""

import random
import types

import pytest
import redis
from ansible_collections.cistern.core.plugins.module_utils.cache import invalidate
from ansible_collections.cistern.core.plugins.module_utils.cache import node as cache_node
from ansible_collections.cistern.core.plugins.module_utils.cache.inspect import metrics
from ansible_collections.cistern.core.plugins.module_utils.cache.inspect.key_stats import Tally
from ansible_collections.cistern.core.plugins.module_utils.cache.key_patterns import Families
from ansible_collections.cistern.core.plugins.module_utils.cache.warm.slots import Slots
from ansible_collections.cistern.core.plugins.module_utils.redis import election
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster import nodes
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster import slots as redis_slots
from ansible_collections.cistern.core.plugins.modules import cache_invalidate
from ansible_collections.cistern.core.plugins.plugin_utils.cache import hash_tags, shards
from ansible_collections.cistern.core.plugins.plugin_utils.cache import report as cache_pages
from ansible_collections.cistern.core.plugins.plugin_utils.cache import report_html as cache_html
from messages import Message, codes_in
from redis.crc import key_slot
from test_cache_events import POLICY as GUIDE
from test_cache_report import POLICY, TEMPLATE, Text, well

TEXT = """\
aaa 192.0.2.1:6379@16379,name myself,master - 0 0 1 connected 0-5460 [7->-bbb] [9000-<-bbb]
bbb 192.0.2.2:6379@16379 master - 0 1 2 connected 5461-10922
ccc 192.0.2.3:6379@16379 master,fail - 0 1 3 disconnected 10923-16383
ddd 192.0.2.2:6380@16380 slave aaa 0 1 1 connected
eee 192.0.2.3:6380@16380 slave bbb 0 1 2 connected
"""
OF_A_REPLICA = TEXT.replace("myself,", "").replace("slave aaa", "myself,slave aaa")

# -- slots


@pytest.mark.parametrize(
    "key",
    [
        *(
            "",
            "a",
            "{a}b",
            "x{a}",
            "{}a",
            "a{}{b}",
            "{a",
            "a}b{",
            "{{a}}",
            "{a}{b}",
            "foo{{bar}}zap",
            "a{b}c}",
            "größe:{ü}",
        ),
        *("message:7", "message:{7}", "{7}:message"),
    ],
)
def test_the_slot_of_a_key_is_that_of_the_server(key):
    assert redis_slots.of_key(key.encode()) == key_slot(key.encode())


def test_the_slot_of_any_bytes_is_that_of_the_server():
    dice = random.Random(7)
    for _number in range(2000):
        key = bytes(dice.choice([0, 10, 13, 32, 123, 123, 125, 125, 200, 255]) for _each in range(dice.randint(0, 9)))
        assert redis_slots.of_key(key) == key_slot(key), key


def test_the_instances_that_hold_the_same_keys():
    expected = nodes.Shard("192.0.2.1 6379", ["192.0.2.1 6379", "192.0.2.2 6380"], ["0-5460"])
    assert nodes.shard(TEXT) == expected == nodes.shard(OF_A_REPLICA)
    its = nodes.held(TEXT)
    assert (len(its.own), its.giving, its.getting) == (5461, {7}, {9000})
    assert nodes.held(OF_A_REPLICA).own == set()


def test_one_instance_of_each_shard_is_walked():
    where = [("a1", 1, 6379), ("a2", 2, 6379), ("b1", 2, 6380), ("b2", 3, 6380)]
    deployment = [{"host": host, "address": f"192.0.2.{n}", "port": port} for host, n, port in where]
    assert [node["host"] for node in election.with_its_keys(deployment, nodes.shard(TEXT))] == ["a1", "b1"]
    assert election.with_its_keys(deployment, None) == deployment


# -- keys are dropped


class Client:
    """A node of TEXT, as a client of redis-py: a key is here, or answered for by another node."""

    def __init__(self, *keys):
        self.keys, self.calls = set(keys), []

    def pipeline(self, transaction):
        assert not transaction
        return self

    def execute_command(self, *words):
        self.calls.append(words)

    def execute(self, raise_on_error):
        assert not raise_on_error
        calls, self.calls = self.calls, []
        return [self.answer(calls[number - 1][0] if number else "", words) for number, words in enumerate(calls)]

    def answer(self, before, words):
        if len(words) == 1:
            return True
        its, slot = nodes.held(TEXT), redis_slots.of_key(words[1])
        if slot not in its.own and not (slot in its.getting and before == "ASKING"):
            return redis.exceptions.MovedError(f"{slot} 192.0.2.2:6379")
        if slot in its.giving and words[1] not in self.keys:
            return redis.exceptions.AskError(f"{slot} 192.0.2.2:6379")
        here = words[1] in self.keys
        if words[0] == "UNLINK":
            self.keys.discard(words[1])
        return int(here)

    def scan(self, cursor, match, count):
        assert cursor == 0 and match and count
        return 0, sorted(self.keys)


def key_in(slots):
    return next(key for key in (b"message:%d" % number for number in range(10**6)) if redis_slots.of_key(key) in slots)


OWN, GIVEN, GOTTEN, STRAY = (key_in(slots) for slots in (range(100, 5000), {7}, {9000}, range(12000, 16000)))


def test_keys_are_dropped_where_their_slots_are():
    """Also those on their way here; what a move has left behind is nobody's, and no other key is named."""
    client = Client(OWN, GIVEN, GOTTEN, STRAY)
    node = cache_node.Node(client, nodes.held(TEXT))
    target = {"family": "message", "pattern": "message:{message_id}", "values": {}}
    assert invalidate.count(node, target)[0] == 3
    assert invalidate.drop(node, target)[0] == 3 and client.keys == {STRAY}


@pytest.mark.parametrize(("key", "count"), [(OWN, 1), (GIVEN, 1), (GOTTEN, 1), (STRAY, 0)])
def test_a_single_key_is_asked_for_where_it_may_be(key, count):
    target = {"family": "message", "pattern": "message:{id}", "values": {"id": key.decode().partition(":")[2]}}
    assert invalidate.drop(cache_node.Node(Client(key), nodes.held(TEXT)), target)[0] == count
    assert invalidate.drop(cache_node.Node(Client(), nodes.held(TEXT)), target)[0] == 0


@pytest.mark.parametrize("moved", [False, True])
def test_slots_that_move_meanwhile_are_told(monkeypatch, moved):
    views = iter([nodes.held(TEXT), nodes.held(TEXT.replace("[7->-bbb] ", "") if moved else TEXT)])
    client = types.SimpleNamespace(execute_command=lambda _word: [b"master"], dbsize=lambda: 0)
    monkeypatch.setattr(cache_invalidate.connection, "connect", lambda *_words, **_more: client)
    monkeypatch.setattr(cache_node, "held", lambda _client: next(views))
    summary = {}
    params = {"targets": [], "flush": True, "addresses": ["a"], "port": 1, "password": "secret"}
    cache_invalidate.run(types.SimpleNamespace(params=params, check_mode=False, exit_json=summary.update))
    assert (summary["moved"], summary["slots"]) == (moved, ["0-5460"])


def test_an_error_of_a_node_is_told():
    client = Client()
    client.answer = lambda _before, _words: redis.exceptions.ClusterDownError("The cluster is down")
    with pytest.raises(redis.exceptions.ClusterDownError):
        cache_node.Node(client, nodes.held(TEXT)).exists(OWN)


# -- keys are filled


def connection(text, enabled="1"):
    return types.SimpleNamespace(info=lambda _section: {"cluster_enabled": enabled}, call=lambda *_words: text.encode())


def test_a_server_is_filled_with_the_keys_of_its_slots():
    slots = Slots(connection(TEXT))
    assert [slots.have(key) for key in (OWN, GIVEN, GOTTEN, STRAY)] == [True, True, False, False]
    assert slots.moved("MOVED 7 192.0.2.2:6379") and slots.moved("ASK 7 a:1") and not slots.moved("OOM of memory")
    assert slots.texts() == ["0-5460"]
    source = types.SimpleNamespace(digest="x")
    assert slots.digest(source) != Slots(connection(OF_A_REPLICA)).digest(source)
    alone = Slots(connection("", enabled="0"))
    assert alone.have(STRAY) and alone.digest(source) == "x" and alone.texts() == ["0-16383"]
    assert not alone.moved("MOVED 7 192.0.2.2:6379")


# -- what is told


def walk(*keys, slots, primary, seconds=1.0):
    tally = Tally(POLICY, Families(POLICY))
    tally.add(keys)
    how = {"keys": len(keys), "pages": 1, "rate": 5, "seconds": seconds, "server_seconds": 0.1, "page_seconds": 0.1}
    facts = {**well()["instance"], "role": "replica"}
    return {
        "role": "replica",
        "walked": True,
        "why": "it is a replica",
        "facts": facts,
        "shard": {"primary": primary, "members": [], "slots": slots},
        "found": {"walk": {**how, "by": "script"}, "databases": [{"db": 0, **tally.summary()}]},
    }


def told(**more):
    return {
        "a": walk((b"user_profile:1", -1, 100, "string"), (b"x:1", 5, 10, "set"), slots=["0-5460"], primary="1"),
        "b": walk(
            (b"user_profile:2", 1, 700, "hash"), (b"x:2", 5, 10, "set"), slots=["5461-10922"], primary="2", seconds=3
        ),
        # the other replica of the same shard, which could not ask the first
        "c": walk((b"user_profile:2", 1, 700, "hash"), slots=["5461-10922"], primary="2"),
        **more,
    }


def test_a_report_is_of_all_shards():
    last = walk((b"x:3", 5, 10, "set"), slots=["10923-16383"], primary="3")
    made = cache_pages.report("feed", POLICY, told(d=last))
    assert made["total"] == {"keys": 5, "bytes": 830, "without_ttl": 1}
    [database] = made["databases"]
    family = database["families"]["user_profile"]
    assert (family["keys"], family["bytes"], family["wrong_type"], sum(family["tenths"])) == (2, 800, 1, 1)
    assert family["types"] == {"string": 1, "hash": 1}
    assert [each["key"] for each in family["biggest"]] == ["user_profile:2", "user_profile:1"]
    assert database["unknown"]["patterns"] == [{"pattern": "x:<n>", "keys": 3, "bytes": 30, "example": "x:1"}]
    walked = made["walked"]
    assert (walked["host"], codes_in(walked["why"]), walked["seconds"]) == ("a, b, d", [], 3)
    assert Text("a, b, d", walked["why"], "3.0 s") in cache_pages.lines(made)
    assert walked["why"] in cache_html.page(made, TEMPLATE)


def test_a_report_says_whose_keys_are_missing():
    silent = {"walked": False, "why": "the server does not answer"}
    made = cache_pages.report("feed", POLICY, told(d=silent))
    assert made["walked"]["why"] == Message("CACHE_SLOTS_NOT_SCANNED", 5461, "10923-16383")


@pytest.mark.parametrize(
    ("found", "text"),
    [
        ([["0-16383"]], ""),
        ([["0-9"], ["10-16383"], []], ""),
        ([["0-9"], ["11-16383"]], Text(1, 10)),
        ([], Text(16384, "0-16383")),
    ],
)
def test_slots_that_nobody_told_of(found, text):
    assert shards.slots_without(found) == text


def test_metrics_of_a_shard_have_its_name():
    found = walk((b"user_profile:1", -1, 100, "string"), slots=[], primary="")["found"]
    lines = metrics.text(found, {**POLICY, "deployment": "feed"}, 1, "feed1").splitlines()
    assert 'cistern_cache_family_keys{deployment="feed",family="user_profile",shard="feed1"} 1.0' in lines
    assert 'cistern_cache_walk_keys{deployment="feed",shard="feed1"} 1.0' in lines


# -- what an application drops together


def policy(**rules):
    families = {name: {"invalidated_by": {"changed": texts}} for name, texts in rules.items()}
    return {"deployment": "feed", "events": {"changed": ["id", "other"]}, "families": families}


@pytest.mark.parametrize(
    ("rules", "scattered"),
    [
        ({"a": ["a:{id}"]}, False),
        ({"a": ["online"]}, False),
        ({"a": ["a:{id}"], "b": ["b:{id}"]}, True),
        ({"a": ["a:{id}", "a:{other}"]}, True),
        ({"a": ["a:{id}:*"]}, True),
        ({"a": ["a:{<id>}:*"]}, False),
        ({"a": ["a:{<id>}:*"], "b": ["b:{other}:{<id>}"]}, False),
        ({"a": ["a:{<id>}"], "b": ["b:{<other>}"]}, True),
        ({"a": ["a:{<id>}"], "b": ["b:{id}"]}, True),
    ],
)
def test_events_that_drop_keys_of_several_slots(rules, scattered):
    assert hash_tags.scattered(policy(**rules)) == (["changed"] if scattered else [])
    assert bool(hash_tags.warning(policy(**rules))) == scattered


def test_the_guide_s_events_are_told_in_one_sentence():
    text = hash_tags.warning({**GUIDE, "deployment": "feed"})
    assert text == Message("CACHE_EVENT_CROSS_SLOT", "feed", "user_deleted, message_sent", "{<user_id>}")
