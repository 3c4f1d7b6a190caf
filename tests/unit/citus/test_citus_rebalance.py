"""Planning of a rebalance. Each file in cases/citus/rebalance is one case.

`want` and `have` override a balanced cluster with three workers (w1, w2, w3). `steps` and `refused` list the expected
codes and values.
"""

import pytest
from ansible_collections.cistern.core.plugins.module_utils.citus import shard_moves as citus_moves
from ansible_collections.cistern.core.plugins.module_utils.citus.rebalance.plan import (
    describe_shard_distribution,
    describe_step,
    map_endpoints_to_hosts,
    plan_shard_rebalance,
)
from ansible_collections.cistern.core.plugins.module_utils.host.errors import Refused
from case_files import Cases
from messages import Message, parse_expected_messages
from test_citus_node import SHORT, deep_merge, load_case

CASES = Cases("citus/rebalance", "want", "have", "steps", "refused")


def make_balanced_state():
    want, have = load_case({})
    nodes = [want["coordinator"], *want["nodes"]]
    return {"stop": False, "shard_transfer_mode": "auto", "nodes": nodes}, {**have, "moves": []}


def test_yaml_test_cases_for_citus_rebalance_exist():
    assert len(CASES) >= 10


@CASES.each
def test_citus_rebalance_plan_has_the_expected_steps_or_refusals(path):
    case = CASES.read(path)
    want, have = make_balanced_state()
    want, have = deep_merge(want, case.get("want", {})), deep_merge(have, case.get("have", {}))
    for move in have["moves"]:
        move.update({end: SHORT[move[end]] for end in ("from", "to")})
    if "refused" in case:
        with pytest.raises(Refused) as refused:
            plan_shard_rebalance(want, have)
        assert list(refused.value.args) == parse_expected_messages(case["refused"])
    else:
        assert [
            describe_step(step, map_endpoints_to_hosts(want)) for step in plan_shard_rebalance(want, have)
        ] == parse_expected_messages(case["steps"])


def test_rebalance_reports_shard_count_and_size_per_node():
    want, have = make_balanced_state()
    have["shards"][SHORT["w2"]] = {"count": 0, "bytes": None}
    found = describe_shard_distribution(have, map_endpoints_to_hosts(want))
    assert found == [
        Message("CITUS_NODE_SHARD_COUNT", *values) for values in (("w1", 8, "80 MB"), ("w2", 0), ("w3", 8, "80 MB"))
    ]


# -- Progress


def fake_job(monkeypatch, state, tasks, copied=()):
    """Fake the queries for a job's state, its tasks and the running copies."""
    monkeypatch.setattr(citus_moves.citus_sql, "fetch_value", lambda *_args: state)
    answers = {"pg_dist_background_task": tasks, "get_rebalance_progress": copied}

    def rows(_connection, query, _parameters=None):
        return next(list(found) for name, found in answers.items() if name in query)

    monkeypatch.setattr(citus_moves.citus_sql, "fetch_rows", rows)


def task(status, tries=0, message=""):
    return {"status": status, "tries": tries, "message": message}


def test_rebalance_progress_shows_the_shard_being_copied(monkeypatch):
    copy = {
        "tables": ["public.messages"],
        "source": SHORT["w1"],
        "target": SHORT["w3"],
        "bytes": 2**30,
        "copied": 2**29,
    }
    fake_job(monkeypatch, "running", [task("done"), task("running"), task("blocked")], [copy])
    now = citus_moves.read_rebalance_progress(None, 7, {SHORT["w1"]: "w1", SHORT["w3"]: "w3"})
    assert (now["done"], now["total"], now["failed"]) == (1, 3, "")
    assert now["message"] == Message("CITUS_MOVE_PROGRESS", [1, 3], "messages", ["w1", "w3"], ["512 MB", "1024 MB"])


@pytest.mark.parametrize(
    ("status", "tries", "failed"),
    [("runnable", 1, ""), ("running", 2, ""), ("runnable", 3, "no room"), ("error", 1, "no room"), ("done", 3, "")],
)
def test_rebalance_fails_when_a_shard_move_fails_repeatedly(monkeypatch, status, tries, failed):
    fake_job(monkeypatch, "running", [task(status, tries, "ERROR: no room")])
    now = citus_moves.read_rebalance_progress(None, 7, {})
    assert now["failed"] == failed
    assert status == "done" or now["message"] == Message("CITUS_MOVE_PROGRESS", [0, 1, tries], "no room")


def test_waiting_for_a_finished_rebalance_job_returns_immediately(monkeypatch):
    fake_job(monkeypatch, "finished", [task("done")])
    assert citus_moves.wait_for_rebalance(None, 7, 0, 0, {}) is None
