"""Refusals before a run changes any node, and the rollback of settings."""

import pytest
from ansible_collections.cistern.core.plugins.module_utils.citus import data_directory
from ansible_collections.cistern.core.plugins.module_utils.citus.membership import EMPTY
from ansible_collections.cistern.core.plugins.module_utils.citus.server import apply, rollback, settings
from ansible_collections.cistern.core.plugins.module_utils.citus.server.hazards import STEP_HAZARDS
from ansible_collections.cistern.core.plugins.module_utils.citus.server.plan import plan_server_changes
from ansible_collections.cistern.core.plugins.module_utils.host.errors import LosesData, Refused
from ansible_collections.cistern.core.plugins.module_utils.host.safety import refuse_unconfirmed_risks
from ansible_collections.cistern.core.plugins.plugin_utils.citus import data_safety
from local_host import GROUP, USER
from messages import Message, parse_expected_messages, raises
from test_citus_server import make_converged_state

HOSTS = ("c", "w1", "w2")
PLACEMENTS = {"0": "1", "1": "1 2 3", "2": "1 4 5"}
STOPPED, EXCLUDED = None, "excluded"


def member(group, addresses=HOSTS, **changes):
    nodes = [
        {"address": name, "port": 5432, "group": n, "id": n + 1, "synced": True} for n, name in enumerate(addresses)
    ]
    shards = {"placements": PLACEMENTS, "sole_copies": {"1": 2, "2": 2}, "shard_tables": PLACEMENTS.get(str(group), "")}
    return {"group": group, "nodes": nodes, "is_rebalancing": False, **shards, **changes}


def check(changes, operation="converge", confirm=(), absent=()):
    metadata = {host: member(group) for group, host in enumerate(HOSTS)} | changes
    nodes = [
        {"host": host, "address": host, "port": 5432, "state": "absent" if host in absent else "present"}
        for host in metadata
    ]
    observed = {host: {} if each == EXCLUDED else {"node": {"metadata": each}} for host, each in metadata.items()}
    return data_safety.check_for_lost_data(nodes, observed, operation, confirm)


CLUSTERS = {
    "intact": ({}, []),
    "new cluster": (dict.fromkeys(HOSTS, EMPTY), []),
    "all stopped": (dict.fromkeys(HOSTS, STOPPED), []),
    "new worker": ({"w3": EMPTY, "w1": STOPPED}, []),
    "removed worker returns": ({"w3": member(3)}, []),
    "limit to intact worker": ({"c": EXCLUDED, "w2": EXCLUDED}, []),
    "empty worker": ({"w1": EMPTY}, [["CITUS_NODE_DATA_LOST", 2, "cistern_confirm=w1"]]),
    "empty coordinator": ({"c": EMPTY, "w1": STOPPED}, [["CITUS_COORDINATOR_DATA_LOST", "w2", "cistern_confirm=c"]]),
    "stopped workers": ({"c": EMPTY, "w1": STOPPED, "w2": EMPTY}, [["CITUS_MEMBERSHIP_UNKNOWN", "c", "w1"]]),
    "stopped coordinator": ({"c": STOPPED, "w1": EMPTY}, [["CITUS_MEMBERSHIP_UNKNOWN", "w1"]]),
    "limit to empty worker": ({"c": EXCLUDED, "w1": EMPTY}, [["CITUS_MEMBERSHIP_UNKNOWN", "w1"]]),
    "limit to empty coordinator": ({"c": EMPTY, "w1": EXCLUDED, "w2": EXCLUDED}, ["CITUS_MEMBERSHIP_UNKNOWN"]),
    "swapped workers": ({"w1": member(2), "w2": member(1)}, ["CITUS_NODE_IDENTITY_MISMATCH"] * 2),
    "swapped coordinator": ({"c": member(1), "w1": member(0)}, [["CITUS_NODE_IDENTITY_MISMATCH", "c"]]),
    "foreign worker added": ({"w3": member(1, ["x", "w3"])}, [["CITUS_NODE_FOREIGN", "w3", "x 5432"]]),
    "foreign worker in place": ({"w1": member(1, ["x", "y"])}, [["CITUS_NODE_FOREIGN", "w1"]]),
    "moved worker": ({"w2": EXCLUDED, "w3": member(2)}, [["CITUS_NODE_ADDRESS_CHANGED", "(3, 'w3', 5432)"]]),
}


@pytest.mark.parametrize(("changes", "errors"), CLUSTERS.values(), ids=CLUSTERS)
def test_detects_citus_nodes_that_were_wiped_or_swapped_or_belong_to_another_cluster(changes, errors):
    assert check(changes) == (parse_expected_messages(errors), [])


@pytest.mark.parametrize("host", ["c", "w1"])
def test_data_loss_confirmation_applies_only_to_the_named_host(host):
    assert check({host: EMPTY}, confirm=[host]) == ([], [host])
    assert check({host: EMPTY}, confirm=["w2", "chat"])[0]
    assert check({host: EMPTY}, "maintenance", [host], absent=["w1", "w2"])[0]


def test_missing_shard_blocks_maintenance_operations_but_not_provisioning():
    damaged = {"w1": member(1, shard_tables="1 2")}
    assert check(damaged) == check(damaged, "maintenance", absent=HOSTS) == ([], [])
    assert check(damaged, "maintenance")[0] == [Message("CITUS_SHARDS_MISSING", "w1", 3)]


def test_shard_that_a_rebalance_moves_while_the_nodes_are_read_is_not_missing():
    moved, rebalancing = member(1, shard_tables="1 2", placements={"1": "1 2"}), member(0, is_rebalancing=True)
    assert check({"c": rebalancing, "w1": moved}, "maintenance") == ([], [])
    missing = [Message("CITUS_SHARDS_MISSING", "w1", 3)]
    assert check({"w1": moved}, "maintenance")[0] == missing
    assert check({"c": rebalancing, "w1": member(1, shard_tables="1 2")}, "maintenance")[0] == missing


def assess(want, have, *confirm):
    return refuse_unconfirmed_risks(plan_server_changes(want, have), STEP_HAZARDS, {**want, "confirm": confirm}, have)


@pytest.mark.parametrize(
    ("name", "unsafe", "safe", "code"),
    [
        ("fsync", False, True, "CITUS_SETTING_REDUCES_DURABILITY"),
        ("FSync", "Of", "ON", "CITUS_SETTING_REDUCES_DURABILITY"),
        ("synchronous_commit", 0, "local", "CITUS_SETTING_REDUCES_DURABILITY"),
        ("synchronous_standby_names", "*", "", "CITUS_SETTING_BLOCKS_WRITES"),
        ("default_transaction_read_only", "yes", "no", "CITUS_SETTING_BLOCKS_WRITES"),
    ],
)
def test_unsafe_postgresql_setting_needs_confirmation_only_when_first_applied(name, unsafe, safe, code):
    want, have = make_converged_state()
    want["conf"]["content"] = settings.render_settings({name: safe})
    assert not assess(want, have)
    want["conf"]["content"] = settings.render_settings({name: unsafe, "work_mem": "5MB"})
    for running in (have["running"], None):
        with raises(LosesData, code, name.lower(), "cistern_confirm=chat"):
            assess(want, {**have, "running": running})
    assert assess(want, have, "chat")
    assert not assess(want, {**have, "data": {**have["data"], "has_databases": False}})
    have["files"][want["conf"]["path"]]["text"] = settings.render_settings({name: unsafe})
    assert not assess(want, have)


def test_refuses_to_continue_if_the_postgresql_data_directory_is_moved_missing_or_holds_unknown_data(tmp_path):
    want, have = make_converged_state()
    empty = data_directory.inspect_data_directory(tmp_path)
    with raises(Refused, "CITUS_DATA_DIR_CHANGED", "db1"):
        assess(want, {**have, "data": empty}, "db1")
    have.update(exists=False, running=None)
    with raises(LosesData, "CITUS_DATA_DIR_MISSING", tmp_path, "cistern_confirm=db1"):
        assess(want, {**have, "data": empty, "configured_data": empty})
    with raises(LosesData, "CITUS_DATA_DIR_NOT_EMPTY", "cistern_confirm=db1"):
        assess(want, {**have, "configured_data": None})
    assert not assess(want, {**have, "data": empty, "configured_data": None})


@pytest.mark.parametrize(("working", "code"), [("good", "CITUS_CONFIG_ROLLED_BACK"), (None, "CITUS_ROLLBACK_FAILED")])
def test_config_rollback_restores_the_last_settings_that_were_in_effect(tmp_path, monkeypatch, working, code):
    (want, have), conf = make_converged_state(), tmp_path / "settings.conf"
    want.update(conf={"path": str(conf), "owner": USER, "group": GROUP, "mode": "0644"}, data_dir=tmp_path)
    for text in ("good", "pending"):
        have["files"][str(conf)] = {"text": text}
        have["running"]["settings"]["shared_buffers"]["pending_restart"] = text == "pending"
        rollback.back_up_settings(want, have)
    conf.write_text("bad")

    def start(*_arguments):
        if conf.read_text() != working:
            raise RuntimeError("could not map shared memory")

    monkeypatch.setattr(apply, "_start_and_wait_ready", start)
    with raises(RuntimeError, code, "could not map shared memory"):
        apply.apply_server_step({"do": "start"}, want, have)
    assert conf.read_text() == "good"
