"""What a restore does on a node, in each phase, and after a run that was killed: with folders, a unit and programs."""

import shutil

import pytest
from ansible_collections.cistern.core.plugins.module_utils.citus.restore import journal
from ansible_collections.cistern.core.plugins.module_utils.host.errors import Refused
from messages import Message, raises
from restored_nodes import PLAN, Node

FORMER = "former"


@pytest.fixture
def made(tmp_path, monkeypatch):
    """Return what makes a node anew."""

    def make():
        shutil.rmtree(tmp_path / "node", ignore_errors=True)
        node = Node(tmp_path / "node")
        node.act(monkeypatch)
        return node

    return make


@pytest.fixture
def node(made):
    return made()


def test_nobody_notices_anything_before_the_servers_stop(node):
    node.go("fetch")
    assert node.serves() and node.has() == ("now", ["noon"])
    [(verb, request)] = node.requests
    assert verb == "fetch" and {**request, **PLAN} == request and request["source"] == {}


def test_all_of_it(node):
    node.go("fetch", "close")
    assert (node.active, node.hba, (node.state / journal.CLOSED).exists()) == (False, "closed", True)
    node.go("replace")
    assert node.active and not node.serves() and node.has() == ("noon", ["now"])
    node.go("finish")
    assert node.serves() and node.has() == ("noon", ["now"])
    # the backups of the node go on with what it has now
    assert node.requests[-1] == ("stanza", {"upgrade": True})


def test_a_run_that_is_killed_anywhere_is_finished_by_the_next(made):
    steps = 1
    while (node := made()).kill(steps):
        if node.restore().journal.get("state") != "done":  # what is left then is done by citus.yml
            node.go()
        assert node.serves() and node.has() == ("noon", ["now"]), steps
        steps += 1
    assert steps > 12


@pytest.mark.parametrize("phases", [("fetch",), ("fetch", "close"), ("fetch", "close", "replace")], ids=len)
def test_a_restore_that_cannot_go_on_is_taken_back(node, phases):
    node.go(*phases)
    node.go("take_back")
    assert node.serves() and node.has() == ("now", []) and list(node.state.iterdir()) == []


def test_what_a_run_has_left_that_was_killed_anywhere_is_taken_back(made):
    steps = 1
    while (node := made()).kill(steps, "fetch", "close", "replace"):
        node.go("take_back")
        assert node.serves() and node.has() == ("now", []), steps
        steps += 1
    assert steps > 8


@pytest.mark.parametrize("phases", [("fetch", "close"), ("fetch", "close", "replace")], ids=len)
def test_one_that_is_killed_while_it_is_taken_back_goes_either_way(made, phases):
    """The next run may be one that restores: then the node has the restored data, like the others."""
    for then, has in ((["take_back"], ("now", [])), ([], ("noon", ["now"]))):
        steps = 1
        while True:
            node = made()
            node.go(*phases)
            if not node.kill(steps, "take_back"):
                break
            node.go(*then, goes_on=True)
            assert node.serves() and node.has() == has, (then, steps)
            steps += 1
        assert steps > 3


def test_former_data_of_an_older_restore_is_not_taken_for_that_of_this_one(node):
    node.go(point="noon")
    node.go("fetch", "close", point="evening")
    node.go("take_back")
    assert node.has() == ("noon", ["now"]) and node.serves()


def test_a_node_that_lets_clients_in_is_left_alone_by_a_run_that_goes_on(node):
    node.go()
    (node.data / "moment").write_text("noon, and what was written since", "utf-8")
    node.go(goes_on=True)
    assert node.has() == ("noon, and what was written since", ["now"]) and node.serves()
    # another run may mean the same restore point again
    node.go()
    assert node.has() == ("noon", ["noon, and what was written since", "now"])


# -- former data


def test_former_data_comes_back_and_goes_again(node):
    node.go(point="noon")
    for has in (("now", ["noon"]), ("noon", ["now"])):
        node.go(point=FORMER)
        assert node.has() == has and node.serves()


def test_former_data_stays_where_it_was_when_it_is_taken_back(node):
    node.go(point="noon")
    node.go("fetch", "close", "replace", point=FORMER)
    node.go("take_back")
    assert node.has() == ("noon", ["now"]) and node.serves()


def test_where_there_is_no_former_data_nothing_changes(node):
    with raises(Refused, "RESTORE_PREVIOUS_DATA_MISSING"):
        node.go(point=FORMER)
    assert node.serves() and node.has() == ("now", [])


def test_where_that_of_the_last_restore_is_deleted_none_of_an_older_one_comes_back(node):
    """The other nodes would go to another moment."""
    node.go(point="noon")
    node.go(point="evening")
    shutil.rmtree(node.restore().journal["former"])
    assert node.has() == ("evening", ["now"])
    with raises(Refused, "RESTORE_PREVIOUS_DATA_MISSING"):
        node.go(point=FORMER)


# -- what is refused, and what is thrown away


@pytest.mark.parametrize("point", ["evening", FORMER])
def test_what_was_fetched_for_another_point_is_thrown_away(node, point):
    node.go(point="noon")
    node.go("fetch", point="morning")
    assert node.has() == ("noon", ["morning", "now"])
    node.go("fetch", point=point)
    assert node.has() == ("noon", ["evening", "now"] if point == "evening" else ["now"])


def test_clients_stay_in_where_backups_cannot_go_on(node):
    node.go("fetch", "close", "replace")
    node.fails["stanza"] = Refused("the repository does not answer")
    [where, why] = node.restore().finish("secret")
    assert where == Message("RESTORE_PREVIOUS_DATA_KEPT", "/citus.before-")
    assert why == Message("RESTORE_BACKUPS_NOT_RESUMED", "the repository does not answer")
    assert node.serves() and node.restore().journal["state"] == "done"
