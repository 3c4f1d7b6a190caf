"""Planning of changes to a node's server. The cases are in cases/citus/server.

`want` and `have` override a converged node. `steps`, `refused` and `notes` list the expected codes and values.
"""

import copy

import pytest
from ansible_collections.cistern.core.plugins.module_utils.citus.server import settings
from ansible_collections.cistern.core.plugins.module_utils.citus.server.observe import add_settings, inspect_server
from ansible_collections.cistern.core.plugins.module_utils.citus.server.plan import (
    find_overridden_settings,
    plan_server_changes,
    select_restart_steps,
)
from ansible_collections.cistern.core.plugins.module_utils.citus.server.steps import (
    PendingRestart,
    Reload,
    Restart,
    WriteFile,
    WriteSettings,
)
from ansible_collections.cistern.core.plugins.module_utils.host import systemd
from ansible_collections.cistern.core.plugins.module_utils.host.errors import Refused
from case_files import Cases
from citus_servers import build_server, build_spec
from messages import parse_expected_messages

CASES = Cases("citus/server", "want", "have", "steps", "refused", "notes")


@CASES.each
def test_postgresql_server_plan_has_the_expected_steps_or_refusals(case_name):
    case = CASES.read(case_name)
    want, have = build_server(case.get("want"), case.get("have"))
    untouched = copy.deepcopy((want, have))
    if "refused" in case:
        with pytest.raises(Refused) as refused:
            plan_server_changes(want, have)
        assert list(refused.value.args) == parse_expected_messages(case["refused"])
    else:
        assert plan_server_changes(want, have) == parse_expected_messages(case["steps"])
        assert list(find_overridden_settings(want, have)) == parse_expected_messages(case.get("notes"))
    assert (want, have) == untouched


def test_new_cluster_rewrites_the_files_that_a_former_cluster_left(tmp_path, monkeypatch):
    """Creating the cluster moves its configuration directory aside, including files that were up to date."""
    leftover, other = tmp_path / "conf/pg_hba.conf", tmp_path / "ca.crt"
    leftover.parent.mkdir()
    for path in (leftover, other):
        path.write_text("x")
        path.chmod(0o640)
    current = {"content": "x", "owner": other.owner(), "group": other.group(), "mode": "0640"}
    request = build_spec(
        data_dir=str(tmp_path / "data"), files=[{"path": str(path), **current} for path in (leftover, other)]
    )
    monkeypatch.setattr(type(request), "config_dir", str(leftover.parent))
    monkeypatch.setattr(systemd, "read_unit_states", lambda names: dict.fromkeys(names, systemd.UnitState()))
    server = inspect_server(request, may_rotate=False)
    steps = plan_server_changes(server.spec, server.state)
    assert [WriteFile(file) in steps for file in request.files] == [True, False]


# -- Module phases


WRITE, RELOAD, RESTART = WriteSettings(build_spec().conf), Reload("15/citus"), Restart("15/citus", ["requested"])


@pytest.mark.parametrize(
    ("steps", "reports_only", "taken"),
    [
        ([], False, []),
        ([WRITE, RELOAD], False, []),
        ([RESTART], False, [RESTART]),
        # An upgrade changed a file that depends on the server version.
        ([WRITE, RELOAD, RESTART], False, [WRITE, RESTART]),
        ([WRITE, RELOAD, RESTART], True, [RESTART]),
    ],
)
def test_no_restart_steps_are_selected_unless_postgresql_needs_a_restart(steps, reports_only, taken):
    assert select_restart_steps(steps, reports_only) == taken


def test_patroni_is_still_reloaded_when_postgresql_is_restarted():
    assert select_restart_steps([WRITE, RELOAD, RESTART], False, True) == [WRITE, RELOAD, RESTART]


@pytest.mark.parametrize(
    ("version", "has"), [(None, True), ((15, 20), True), ((15, 18), False)], ids=["fresh", "new", "old"]
)
def test_postgresql_settings_depend_on_hardware_and_installed_version(version, has):
    request = build_spec(clients=50, layers=[{"work_mem": "1MB"}], conf={"content": "# header\n"})
    spec = add_settings(request, 1024, 2, version)
    assert spec.conf.content == "# header\n" + settings.render_settings(spec.settings)
    assert ("output_plugin_libraries" in spec.settings) is has
    assert (spec.settings["shared_buffers"], spec.settings["work_mem"]) == ("256MB", "1MB")
    assert spec.settings["citus.max_client_connections"] == 50


@pytest.mark.parametrize(
    ("phase", "step"), [({}, PendingRestart), ({"phase": "change"}, PendingRestart), ({"phase": "restart"}, Restart)]
)
def test_postgresql_is_restarted_only_when_the_module_is_called_with_phase_restart(phase, step):
    assert plan_server_changes(*build_server({**phase, "force": True})) == [step("15/citus", ["requested"])]


def test_preloaded_background_workers_use_the_application_database_unless_the_inventory_overrides_it():
    def compute(**layer):
        return add_settings(build_spec(layers=[layer]), 1024, 2, None).settings

    assert not [name for name in compute() if name.startswith(("cron.", "pg_partman"))]
    found = compute(shared_preload_libraries="citus, pg_cron,pg_partman_bgw", **{"pg_partman_bgw.role": "other"})
    assert (found["cron.database_name"], found["cron.use_background_workers"]) == ("chat", True)
    assert (found["pg_partman_bgw.dbname"], found["pg_partman_bgw.role"]) == ("chat", "other")
