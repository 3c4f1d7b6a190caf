"""The phases of a restore on one node, including recovery from an interruption at any step."""

import shutil
import time
from dataclasses import replace

import pytest
from ansible_collections.cistern.core.plugins.module_utils.citus.restore import apply, journal
from ansible_collections.cistern.core.plugins.module_utils.citus.restore.points import StanzaRequest
from ansible_collections.cistern.core.plugins.module_utils.host.errors import Refused
from ansible_collections.cistern.core.plugins.module_utils.host.findings import Finding
from fake_citus_node import PLAN, Node
from messages import Message, raises

FORMER = "former"


@pytest.fixture
def make_node(tmp_path, monkeypatch):
    """Return a function that creates a fresh node."""

    def make():
        shutil.rmtree(tmp_path / "node", ignore_errors=True)
        node = Node(tmp_path / "node")
        node.act(monkeypatch)
        return node

    return make


@pytest.fixture
def node(make_node):
    return make_node()


def test_downloading_a_backup_for_a_restore_does_not_interrupt_clients(node):
    node.go("fetch")
    assert node.serves() and node.has() == ("now", ["noon"])
    [(operation, request)] = node.requests
    assert operation == "fetch" and request.source == {}
    assert all(getattr(request, name) == value for name, value in PLAN.items() if name != "bytes")


def test_restore_is_refused_before_the_download_if_the_server_could_not_start(node):
    node.start_check.obstacles.append(Finding("UNIT_MASKED", "the unit is masked"))
    with raises(Refused, "UNIT_MASKED"):
        node.go("fetch")
    assert node.serves() and node.requests == []


def test_restore_swaps_the_data_directory_and_then_allows_clients_to_connect_again(node):
    node.go("fetch", "close")
    assert (node.active, node.hba, (node.state / journal.CLOSED).exists()) == (False, "closed", True)
    node.go("replace")
    assert node.active and not node.serves() and node.has() == ("noon", ["now"])
    node.go("finish")
    assert node.serves() and node.has() == ("noon", ["now"])
    # Backups resume with the restored data.
    assert node.requests[-1] == ("stanza", StanzaRequest(upgrade=True))


def test_rerun_completes_restore_interrupted_at_any_step(make_node):
    steps = 1
    while (node := make_node()).kill(steps):
        if node.restore().journal.state != "done":  # Otherwise, citus.yml does the remaining work.
            node.go()
        assert node.serves() and node.has() == ("noon", ["now"]), steps
        steps += 1
    assert steps > 12


@pytest.mark.parametrize("phases", [("fetch",), ("fetch", "close"), ("fetch", "close", "replace")], ids=len)
def test_restore_can_be_rolled_back_after_each_phase(node, phases):
    node.go(*phases)
    node.go("roll_back")
    assert node.serves() and node.has() == ("now", []) and list(node.state.iterdir()) == []


def test_rolls_back_restore_interrupted_at_any_step(make_node):
    steps = 1
    while (node := make_node()).kill(steps, "fetch", "close", "replace"):
        node.go("roll_back")
        assert node.serves() and node.has() == ("now", []), steps
        steps += 1
    assert steps > 8


@pytest.mark.parametrize("phases", [("fetch", "close"), ("fetch", "close", "replace")], ids=len)
def test_after_an_interrupted_rollback_the_next_run_can_either_roll_back_or_restore(make_node, phases):
    """If the next run is a restore, the node must end up with the restored data, like the other nodes."""
    for then, has in ((["roll_back"], ("now", [])), ([], ("noon", ["now"]))):
        steps = 1
        while True:
            node = make_node()
            node.go(*phases)
            if not node.kill(steps, "roll_back"):
                break
            node.go(*then, is_resumed=True)
            assert node.serves() and node.has() == has, (then, steps)
            steps += 1
        assert steps > 3


def test_rollback_does_not_use_the_data_directory_saved_by_an_older_restore(node):
    node.go(point="noon")
    node.go("fetch", "close", point="evening")
    node.go("roll_back")
    assert node.has() == ("noon", ["now"]) and node.serves()


def test_resumed_restore_skips_a_node_that_has_already_been_restored(node):
    node.go()
    (node.data / "moment").write_text("noon, and what was written since", "utf-8")
    node.go(is_resumed=True)
    assert node.has() == ("noon, and what was written since", ["now"]) and node.serves()
    # A new restore may select the same restore point again.
    node.go()
    assert node.has() == ("noon", ["noon, and what was written since", "now"])


# -- Previous data


def test_undoing_a_restore_twice_returns_to_the_restored_data(node):
    node.go(point="noon")
    for has in (("now", ["noon"]), ("noon", ["now"])):
        node.go(point=FORMER)
        assert node.has() == has and node.serves()


def test_aborting_the_undo_of_a_restore_keeps_both_the_restored_and_the_original_data(node):
    node.go(point="noon")
    node.go("fetch", "close", "replace", point=FORMER)
    node.go("roll_back")
    assert node.has() == ("noon", ["now"]) and node.serves()


def test_restore_cannot_be_undone_if_the_previous_data_directory_is_missing(node):
    with raises(Refused, "RESTORE_PREVIOUS_DATA_MISSING"):
        node.go(point=FORMER)
    assert node.serves() and node.has() == ("now", [])


def test_undoing_a_restore_is_refused_if_the_data_from_just_before_that_restore_was_deleted(node):
    """The other nodes would return to a different point in time."""
    node.go(point="noon")
    node.go(point="evening")
    shutil.rmtree(node.restore().journal.former)
    assert node.has() == ("evening", ["now"])
    with raises(Refused, "RESTORE_PREVIOUS_DATA_MISSING"):
        node.go(point=FORMER)


def test_node_refuses_to_undo_another_restore_than_the_planned_one(node):
    """Another run can finish between the inspection and the lock."""
    node.go(id=2)
    with raises(Refused, "RESTORE_PREVIOUS_DATA_MISSING"):
        node.go(point=FORMER, id=3, undoes=1)


def test_finished_restore_records_when_clients_were_blocked_and_admitted(node, monkeypatch):
    for now, phases in ((100, ["fetch"]), (200, ["close"]), (300, ["close", "replace", "finish"]), (400, ["finish"])):
        monkeypatch.setattr(time, "time", lambda now=now: now)
        node.next_xid = now + 1
        node.go(*phases)
    record = journal.read_journal(node.state).finished
    assert (record.stopped_at, record.finished_at, record.next_xid) == (200, 300, 301)


# -- Cleanup and backups


@pytest.mark.parametrize("point", ["evening", FORMER])
def test_restore_discards_data_fetched_for_another_restore_point(node, point):
    node.go(point="noon")
    node.go("fetch", point="morning")
    assert node.has() == ("noon", ["morning", "now"])
    node.go("fetch", point=point)
    assert node.has() == ("noon", ["evening", "now"] if point == "evening" else ["now"])


def test_restore_allows_clients_to_connect_again_even_if_backups_cannot_resume(node):
    node.go("fetch", "close", "replace")
    node.fails["stanza"] = Refused("the repository does not answer")
    restore = node.restore()
    restore.finish()
    [where, why] = restore.notes
    assert "/citus.before-" in where
    assert why == Message("RESTORE_BACKUPS_NOT_RESUMED", "the repository does not answer")
    assert node.serves() and node.restore().journal.state == "done"


@pytest.mark.parametrize("field", ["incoming", "tablespaces", "former"])
@pytest.mark.parametrize("path", ["{root}/marker", "{data}.before-1/../../../marker"])
def test_refuses_a_journal_that_names_another_directory(make_node, tmp_path, field, path):
    """The user postgres can write the journal."""
    node = make_node()
    (tmp_path / "marker").mkdir()
    node.go("fetch")
    forged = replace(journal.read_journal(node.state), **{field: path.format(root=tmp_path, data=node.data)})
    journal.write_journal(node.state, forged)
    with raises(Refused, "RESTORE_JOURNAL_INVALID"):
        node.go("roll_back")
    assert (tmp_path / "marker").is_dir()


def test_refuses_a_record_of_an_earlier_restore_that_names_another_directory(node, tmp_path):
    node.go()
    forged = replace(journal.read_journal(node.state).finished, former=str(tmp_path))
    journal.write_journal(node.state, journal.Journal(earlier=forged))
    assert not can_undo(node)
    with raises(Refused, "RESTORE_JOURNAL_INVALID"):
        node.go(point=FORMER)
    assert node.serves() and tmp_path.is_dir()


def test_restore_works_after_the_data_directory_has_moved(node):
    """A major upgrade moves it."""
    node.go()
    moved = node.data.parents[1] / "17/citus"
    shutil.copytree(node.data, moved)
    node.data = moved
    node.spec = replace(node.spec, node=replace(node.spec.node, version="17", data_dir=str(moved)))
    assert not can_undo(node)
    node.go(point="evening")
    assert node.serves() and node.has() == ("evening", ["noon"]) and can_undo(node)


def test_restore_cannot_be_undone_after_a_major_upgrade_that_kept_the_path(node):
    (node.data / "PG_VERSION").write_text("15\n")
    node.go()
    for version in ("15", "17"):
        (node.data / "PG_VERSION").write_text(f"{version}\n")
        node.spec = replace(node.spec, node=replace(node.spec.node, version=version))
        assert can_undo(node) == (version == "15")


def can_undo(node):
    return apply.inspect_disk(node.spec.node, journal.read_journal(node.state)).has_previous


@pytest.mark.parametrize("content", ["{", '{"state": "lost"}', '{"incoming": ["/"]}', '{"state": "closed"}'])
def test_refuses_a_malformed_journal(node, content):
    (node.state / journal.NAME).write_text(content)
    with raises(Refused, "RESTORE_JOURNAL_INVALID"):
        node.go("roll_back")
    assert node.active and node.has() == ("now", [])
