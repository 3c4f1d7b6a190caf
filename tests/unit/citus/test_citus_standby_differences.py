"""A standby lacks its primary's unlogged tables, and must have room for its WAL."""

from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace

import pytest
import yaml
from ansible_collections.cistern.core.plugins.module_utils.citus.server import spec as server_spec
from ansible_collections.cistern.core.plugins.module_utils.citus.server.observe import add_settings
from ansible_collections.cistern.core.plugins.module_utils.citus.server.plan import check_unlogged_tables
from ansible_collections.cistern.core.plugins.module_utils.citus.server.steps import Restart
from ansible_collections.cistern.core.plugins.module_utils.citus.upgrade.checks import find_database_problems
from ansible_collections.cistern.core.plugins.module_utils.citus.upgrade.observe import DatabaseFacts
from deep_merge import deep_merge
from messages import Message, extract_codes
from test_citus_patroni import UNMANAGED, make_state, set_max_connections


@pytest.mark.parametrize(
    ("restart", "want", "have", "is_refused"),
    [
        ("switchover", {}, {}, True),
        ("always", {"confirm": ["a", "chat"]}, {}, True),
        ("always", {"confirm": ["chat:unlogged"]}, {}, False),
        ("always", {"database": {"disposable_tables": ["sess*"]}}, {}, False),
        ("if_needed", {}, {}, False),
        ("if_needed", set_max_connections(200), {}, True),
        ("if_needed", {}, UNMANAGED, True),
        ("never", set_max_connections(200), {}, False),
    ],
)
def test_inspection_refuses_a_run_that_would_empty_unlogged_tables(restart, want, have, is_refused):
    server = make_state(deep_merge(want, {"patroni": {"restart": restart}}), {**have, "unlogged": ["sessions"]})
    assert extract_codes(check_unlogged_tables(*server)) == ["CITUS_UNLOGGED_TABLES_EMPTIED"] * is_refused


@pytest.mark.parametrize("operation", ["switchover", "restart", "upgrade"])
def test_first_inspection_receives_the_name_of_the_operation(operation):
    path = Path(__file__).parents[3] / f"roles/citus/tasks/operations/{operation}.yml"
    tasks = yaml.safe_load(path.read_text())[0]["block"]
    first = next(task for task in tasks if "inspect" in task.get("ansible.builtin.import_tasks", ""))
    assert first["vars"] == {"__cistern_operation": f"citus_{operation}"}


def test_restart_finds_tables_that_were_filled_after_the_inspection():
    risks = Restart("17/citus", []).find_risks(*make_state(have={"unlogged": ["sessions"]}))
    assert [risk.target for risk in risks] == ["chat:unlogged"]


@pytest.mark.parametrize("confirm", [["chat"], ["chat", "chat:unlogged"]])
def test_major_upgrade_needs_both_confirmations(confirm):
    spec = SimpleNamespace(node=make_state({"confirm": confirm})[0], citus_series="13.6")
    found = [*find_database_problems(spec, DatabaseFacts(citus_version="13.6-1", unlogged=["sessions"]))]
    assert found == [Message("CITUS_UNLOGGED_TABLES_EMPTIED", "chat,chat:unlogged")] * (len(confirm) == 1)


def test_smallest_volume_of_a_group_limits_the_wal_also_in_a_run_without_that_member(tmp_path, monkeypatch):
    monkeypatch.setattr(server_spec, "CONFIG_ROOT", str(tmp_path))
    request, _state = make_state({"conf": {"path": f"{tmp_path}/conf", "content": ""}, "data_dir": f"{tmp_path}/data"})
    desired = add_settings(replace(request, group_volumes={"b": 512}), 1024, 2, None)
    assert desired.settings["max_wal_size"] == desired.settings["max_slot_wal_keep_size"] == "128MB"
    (tmp_path / "conf").write_text(desired.conf.text)
    assert add_settings(request, 1024, 2, None).conf == desired.conf
    alone = replace(request, patroni=replace(request.patroni, members=["a"]))
    assert add_settings(alone, 1024, 2, None).settings["max_wal_size"] != "128MB"
