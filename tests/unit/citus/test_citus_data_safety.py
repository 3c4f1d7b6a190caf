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
