"""What the modules of backups and restores return: a problem is an answer, until nobody can take anything back."""

import types

import pytest
from ansible_collections.cistern.core.plugins.module_utils.citus.restore.describe import PHASES
from ansible_collections.cistern.core.plugins.module_utils.host.errors import Failed, Refused
from ansible_collections.cistern.core.plugins.modules import citus_backup, citus_restore
from messages import Message

NODE = {"version": "15", "cluster": "citus", "data_dir": "/srv/citus", "port": 5432, "database": "chat"}
PLAN = {"point": "noon", "label": "20261128-110000F"}
UNIT = "cistern-citus-backup-citus"


class Ended(Exception):
    """The module has ended, with this result."""


def ends(failed):
    def end(**result):
        raise Ended({"failed": failed, **result})

    return end


@pytest.fixture
def module(monkeypatch, tmp_path):
    """Return what runs a module: module(which, check, **options) -> its result; `run` stands for the programs."""

    def run(which, check=False, **options):
        given = {"node": NODE, "unit": UNIT, "state": str(tmp_path), "plan": PLAN, **options}
        params = {name: given.get(name, spec.get("default")) for name, spec in which.SPEC.items()}
        fake = types.SimpleNamespace(params=params, check_mode=check, exit_json=ends(False), fail_json=ends(True))
        monkeypatch.setattr(which, "AnsibleModule", lambda **_: fake)
        monkeypatch.setattr(which.os, "umask", lambda _mask: None)
        with pytest.raises(Ended) as ended:
            which.main()
        return ended.value.args[0]

    return run


@pytest.fixture
def programs(monkeypatch):
    """Return the requests that the programs get; `answer` is what they return or raise."""
    found = types.SimpleNamespace(requests=[], answer={"points": [], "backups": {}, "text": "done"})

    def run(_self, verb, request=None):
        found.requests.append((verb, request))
        if isinstance(found.answer, Exception):
            raise found.answer
        return found.answer

    for which in (citus_backup, citus_restore):
        monkeypatch.setattr(which.Programs, "run", run)
    return found


@pytest.fixture
def phases(monkeypatch):
    """Return the phases that were taken; `fails` is {phase: exception}, `problems` are what is not whole."""
    found = types.SimpleNamespace(taken=[], fails={}, problems=[], note="")

    class Restore:
        def __init__(self, node, _programs, plan, _hba):
            assert (node, plan["point"]) == (NODE, "noon")

        def __getattr__(self, phase):
            def take(*words):
                found.taken.append((phase, *words))
                if phase in found.fails:
                    raise found.fails[phase]
                return {"prove": found.problems, "finish": found.note}.get(phase)

            return take

    monkeypatch.setattr(citus_restore, "Restore", Restore)
    return found


def test_what_there_is_to_restore_is_told_in_check_mode_too(module, programs):
    source = {"conf": "geheim"}
    for check in (False, True):
        found = module(citus_restore, check, phase="observe", source=source)
        assert (found["failed"], found["changed"], found["journal"], found["points"]) == (False, False, {}, [])
    assert programs.requests == [("list", {"source": source})] * 2


def test_a_repository_that_does_not_answer_is_no_end_of_what_is_on_the_nodes(module, programs):
    programs.answer = Refused("the repository does not answer")
    found = module(citus_restore, phase="observe")
    assert (found["away"], found["points"]) == ("the repository does not answer", []) and "journal" in found


def test_each_phase_is_taken_by_itself(module, phases):
    for phase in ("fetch", "close", "replace", "finish"):
        found = module(citus_restore, phase=phase, source={"conf": "x"}, password="secret")
        assert (found["changed"], found["problem"], len(found["steps"])) == (True, "", 1)
    assert phases.taken == [("fetch", {"conf": "x"}), ("close",), ("replace",), ("finish", "secret")]


def test_check_mode_tells_the_same_steps_and_takes_none(module, phases):
    for phase in ("fetch", "close", "replace", "prove", "finish"):
        told = module(citus_restore, True, phase=phase)
        taken, phases.taken = phases.taken, []
        assert told["steps"] == module(citus_restore, phase=phase)["steps"] and told["changed"] and taken == []
        phases.taken = []


@pytest.mark.parametrize(
    ("plan", "steps"),
    [
        (
            PLAN,
            [
                Message("RESTORE_FETCH", "20261128-110000F", "noon"),
                Message("RESTORE_BLOCK_CLIENTS", "15/citus"),
                Message("RESTORE_REPLACE_DATA", "15/citus"),
            ],
        ),
        (
            {"point": "former"},
            [
                Message("RESTORE_USE_PREVIOUS_DATA"),
                Message("RESTORE_BLOCK_CLIENTS", "15/citus"),
                Message("RESTORE_REPLACE_DATA", "15/citus"),
            ],
        ),
    ],
)
def test_a_phase_is_told_as_what_it_does(module, plan, steps):
    assert [module(citus_restore, True, phase=phase, plan=plan)["steps"] for phase in PHASES[1:4]] == [
        [s] for s in steps
    ]


@pytest.mark.parametrize("phase", ["fetch", "close", "replace"])
def test_what_cannot_be_done_is_told_to_the_play_which_goes_on(module, phases, phase):
    phases.fails[phase] = Refused("no room")
    found = module(citus_restore, phase=phase)
    assert (found["failed"], found["changed"], found["problem"]) == (False, False, Message("RESTORE_FAILED", "no room"))


def test_a_cluster_that_is_not_whole_is_a_problem(module, phases):
    phases.problems = ["db2 does not answer", "db3 does not answer"]
    assert module(citus_restore, phase="prove")["problem"] == "db2 does not answer; db3 does not answer"


def test_where_something_came_up_everything_is_taken_back(module, phases):
    found = module(citus_restore, phase="finish", problems=["db2: no room"])
    assert phases.taken == [("take_back",)] and found["steps"] == [Message("RESTORE_ROLL_BACK")]
    assert module(citus_restore, True, phase="finish", problems=["db2: no room"])["changed"] is False


def test_where_others_have_let_clients_in_nothing_is_taken_back(module, phases):
    """They would have the restored data, and this one that of before."""
    found = module(citus_restore, phase="finish", problems=["db2: no room"], plan={**PLAN, "let_in": True})
    assert phases.taken == [] and found["failed"]
    assert found["msg"] == Message("RESTORE_FAILED", "db2: no room", "RESTORE_ROLLBACK_REFUSED", "RESTORE_INCOMPLETE")


def test_a_last_phase_that_fails_ends_the_play(module, phases):
    for problems, phase in (([], "finish"), (["db2: no room"], "take_back")):
        phases.fails = {phase: Failed("the server does not answer")}
        found = module(citus_restore, phase="finish", problems=problems)
        assert (
            found["msg"] == Message("RESTORE_FAILED", "the server does not answer", "RESTORE_INCOMPLETE")
            and found["failed"]
        )


def test_why_no_backups_go_on_is_a_note(module, phases):
    phases.note = ["clients are in, and no backups go on: it is away"]
    assert module(citus_restore, phase="finish")["notes"] == phases.note


# -- a backup now


@pytest.mark.parametrize(
    ("options", "request_of_it"),
    [
        ({"verb": "full"}, {}),
        ({"verb": "differential", "name": ""}, {}),
        ({"verb": "point", "name": "noon"}, {"name": "noon"}),
    ],
)
def test_the_unit_of_the_timer_takes_the_backup(module, programs, options, request_of_it):
    assert module(citus_backup, **options)["steps"] == ["done"]
    assert programs.requests == [(options["verb"], request_of_it)]


def test_a_check_run_takes_no_backup(module, programs):
    found = module(citus_backup, True, verb="point")
    assert (found["changed"], found["steps"], programs.requests) == (True, [Message("BACKUP_CREATE_RESTORE_POINT")], [])


def test_a_backup_that_fails_says_where_to_look(module, programs):
    programs.answer = Refused("the repository is full")
    found = module(citus_backup, verb="full")
    assert found["failed"] and found["msg"] == Message("BACKUP_FAILED", programs.answer, f"journalctl -u '{UNIT}@*'")
