"""How slots move between servers that do it themselves; these here refuse and show what Redis 8.6.3 does."""

import types

import messages
import pytest
from ansible_collections.cistern.core.plugins.module_utils.redis import client as redis_server
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster import atomic, tasks
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster import slots as redis_slots

SOURCE, TARGET = "192.0.2.1 6379", "192.0.2.2 6379"
IDS = {SOURCE: "a" * 40, TARGET: "b" * 40}


class Server:
    """One end: its marks {slot: (state, other end)}, keys of slots that it does not serve, and its latest task."""

    def __init__(self, has=True, fails=False):
        self.has, self.fails = has, fails
        self.marks, self.keys = {}, {}
        self.task = None

    def execute_command(self, *words):
        if words[0] == "COMMAND":
            return [["cluster|migration", -4] if self.has else None]
        if words[0] == "ACL":
            return "default"
        name, *more = words[1:]
        return getattr(self, f"_{name.lower()}")(*more)

    def _nodes(self):
        arrow = {"importing": "-<-", "migrating": "->-"}
        marks = " ".join(f"[{slot}{arrow[state]}{node}]" for slot, (state, node) in self.marks.items())
        return f"{'c' * 40} 192.0.2.9:6379@16379 myself,master - 0 0 1 connected {marks}"

    def _setslot(self, slot, state, node=None):
        self.marks.pop(slot, None)
        if node:
            self.marks[slot] = (state.lower(), node)
        return "OK"

    def _countkeysinslot(self, slot):
        return self.keys.get(slot, 0) if slot in self.marks else 0

    def _migration(self, what, *bounds):
        if what == "STATUS":
            return [self._went_on()] if self.task else []
        if what == "CANCEL":
            self.task["state"] = "canceled"
        elif self.marks:
            raise redis_server.RedisError("all slot states must be STABLE to start a slot migration task.")
        else:
            self.task = status(slots=" ".join(map("-".join, zip(bounds[::2], bounds[1::2]))))
        return "OK"

    def imported(self):
        return redis_slots.expanded(self.task["slots"].split()) if self.task["state"] == "completed" else []

    def _went_on(self):
        """Return the task; each look at it finds it one state further."""
        found = [text for pair in self.task.items() for text in pair]
        following = {"none": "accumulate-buffer", "accumulate-buffer": "failed" if self.fails else "completed"}
        self.task["state"] = following.get(self.task["state"], self.task["state"])
        return found

    def many(self, commands):
        return [str(self.execute_command(*words)) for words in commands]

    def together(self, *commands):
        self.many(commands)

    def close(self):
        pass


def status(**changed):
    """Return a task as CLUSTER MIGRATION STATUS says it."""
    usual = {"id": "1", "slots": "0-9", "source": IDS[SOURCE], "operation": "import", "state": "none", "last_error": ""}
    return {**usual, **changed}


def mover(source, target):
    ends = {SOURCE: source, TARGET: target}
    nodes = types.SimpleNamespace(
        client=ends.get, connect=lambda endpoint, _seconds: ends[endpoint], hosts={SOURCE: "r1", TARGET: "r2"}
    )
    nodes.passwords = ["secret"]
    return atomic.mover(nodes, SOURCE, TARGET, IDS)


@pytest.fixture(autouse=True)
def by_keys(monkeypatch):
    """Return the slots whose keys were sent one by one, with the commands that all servers have."""
    found = []

    def move(self, slots):
        found.extend(slots)
        for slot in slots:
            self.target.marks.pop(slot, None)

    monkeypatch.setattr(atomic.Mover, "move", move)
    monkeypatch.setattr(atomic.time, "sleep", lambda _seconds: None)
    return found


def test_the_target_gets_all_at_once_and_keeps_the_mark_of_what_is_left(by_keys):
    target = Server()
    target.marks = {99: ("importing", IDS[SOURCE])}
    mover(Server(), target).move([1, 2, 3, 7])
    assert target.imported() == [1, 2, 3, 7]
    assert target.marks == {99: ("importing", IDS[SOURCE])}
    assert by_keys == []


def test_more_go_at_once_where_they_go_fast():
    moves = mover(Server(), Server())
    moves.move(list(range(moves.chunk)))
    assert moves.chunk == 4 * 64


def test_slots_that_are_half_way_go_by_their_keys(by_keys):
    """The target would drop the keys that it has, and shows them only while it waits for the slot."""
    target = Server()
    target.keys, target.marks = {2: 10}, {2: ("importing", IDS[SOURCE])}
    mover(Server(), target).move([1, 2, 3])
    assert by_keys == [2]
    assert target.imported() == [1, 3]
    assert target.marks == {}


@pytest.mark.parametrize("end", ["source", "target"])
def test_marks_of_somebody_else_stay(end, by_keys):
    ends = {"source": Server(), "target": Server()}
    ends[end].marks = {5: ("migrating", "d" * 40)}
    mover(**ends).move([1])
    assert by_keys == [1]
    assert ends[end].marks == {5: ("migrating", "d" * 40)}


def test_one_that_fails_is_ended_and_the_next_run_knows_of_it():
    target = Server(fails=True)
    target.marks = {3: ("importing", IDS[SOURCE])}
    with messages.raises(redis_server.RedisError, "CLUSTER_MIGRATION_FAILED", "1-3", ["r2", "r1"]):
        mover(Server(), target).move([1, 2, 3])
    assert target.task["state"] == "canceled"
    assert target.marks == {3: ("importing", IDS[SOURCE])}


@pytest.mark.parametrize("has", [(True, False), (False, True)])
def test_both_ends_have_to_know_tasks(has, by_keys):
    mover(*map(Server, has)).move([1])
    assert by_keys == [1]


def test_what_a_killed_run_began_is_seen_and_followed():
    server = Server()
    server.task = status(slots="0-9 20", state="accumulate-buffer")
    assert tasks.marks(server) == [{"slot": 20, "state": "importing", "node": IDS[SOURCE]}]
    server.task["state"] = "accumulate-buffer"
    assert tasks.follow(server)
    assert server.task["state"] == "completed"
    assert tasks.marks(server) == []
    assert not tasks.follow(server)


def test_wait_for_a_stuck_migration_has_a_deadline(monkeypatch):
    monkeypatch.setattr(tasks, "TIMEOUT_SECONDS", 0)
    server = Server()
    server.task = status(state="wait-stream-eof")
    with messages.raises(TimeoutError, "CLUSTER_MIGRATION_TIMEOUT", "wait-stream-eof"):
        tasks.follow(server)


def test_what_fails_again_and_again_is_not_waited_for():
    server = Server()
    server.task = status(state="failed")
    assert tasks.follow(server)
    assert server.task["state"] == "canceled"


@pytest.mark.parametrize(
    ("task", "has"), [(status(operation="migrate", state="send-stream"), True), (status(state="send-stream"), False)]
)
def test_who_gives_slots_or_knows_no_tasks_gets_none(task, has):
    server = Server(has)
    server.task = task
    assert tasks.getting(server) is None
