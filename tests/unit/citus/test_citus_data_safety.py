"""Refusals before a run changes any node, and the rollback of settings."""

import pytest
from ansible_collections.cistern.core.plugins.module_utils.citus import data_directory
from ansible_collections.cistern.core.plugins.module_utils.citus.server import control, rollback, settings
from ansible_collections.cistern.core.plugins.module_utils.citus.server.observe import Server
from ansible_collections.cistern.core.plugins.module_utils.citus.server.plan import plan_server_changes
from ansible_collections.cistern.core.plugins.module_utils.citus.server.steps import Start
from ansible_collections.cistern.core.plugins.module_utils.host import records
from ansible_collections.cistern.core.plugins.module_utils.host.errors import LosesData, Refused
from ansible_collections.cistern.core.plugins.module_utils.host.safety import refuse_unconfirmed_risks
from citus_servers import CONF, OWNERSHIP, build_server
from local_host import GROUP, USER
from messages import raises


def assess(want, have, *confirm):
    spec, state = build_server(want, have)
    return refuse_unconfirmed_risks(plan_server_changes(spec, state), spec, state, confirm)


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
    assert not assess({"conf": {"content": settings.render_settings({name: safe})}}, {})
    want = {"conf": {"content": settings.render_settings({name: unsafe, "work_mem": "5MB"})}}
    for have in ({}, {"running": None}):
        with raises(LosesData, code, name.lower(), "cistern_confirm=chat"):
            assess(want, have)
    assert assess(want, {}, "chat")
    assert not assess(want, {"data": {"has_databases": False}})
    assert not assess(want, {"files": {CONF: {"text": settings.render_settings({name: unsafe})}}})


def test_refuses_to_continue_if_the_postgresql_data_directory_is_moved_missing_or_holds_unknown_data(tmp_path):
    empty = records.dump(data_directory.inspect_data_directory(str(tmp_path)))
    with raises(Refused, "CITUS_DATA_DIR_CHANGED", "db1"):
        assess({}, {"data": empty}, "db1")
    missing = {"exists": False, "running": None}
    with raises(LosesData, "CITUS_DATA_DIR_MISSING", tmp_path, "cistern_confirm=db1"):
        assess({}, {**missing, "data": empty, "configured_data": empty})
    with raises(LosesData, "CITUS_DATA_DIR_NOT_EMPTY", "cistern_confirm=db1"):
        assess({}, {**missing, "configured_data": None})
    assert not assess({}, {**missing, "data": empty, "configured_data": None})


@pytest.mark.parametrize(("working", "code"), [("good", "CITUS_CONFIG_ROLLED_BACK"), (None, "CITUS_ROLLBACK_FAILED")])
def test_config_rollback_restores_the_last_settings_that_were_in_effect(tmp_path, monkeypatch, working, code):
    conf = tmp_path / "settings.conf"
    want = {"conf": {"path": str(conf), "owner": USER, "group": GROUP}, "data_dir": str(tmp_path)}
    for text in ("good", "pending"):
        running = {"settings": {"shared_buffers": {"pending_restart": text == "pending"}}}
        files = {str(conf): {"kind": "file", "text": text, **OWNERSHIP}}
        spec, state = build_server(want, {"files": files, "running": running})
        rollback.back_up_settings(spec, state)
    conf.write_text("bad")

    def start(*_arguments):
        if conf.read_text() != working:
            raise RuntimeError("could not map shared memory")

    monkeypatch.setattr(control, "_start_and_wait_until_ready", start)
    with raises(RuntimeError, code, "could not map shared memory"):
        Start(spec.name).apply(Server(spec, state))
    assert conf.read_text() == "good"
