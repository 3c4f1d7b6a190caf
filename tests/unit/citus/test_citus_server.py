"""Planning of changes to a node's server. Each file in cases/citus/server is one case.

`want` and `have` override a converged node. `steps`, `refused` and `notes` list the expected codes and values.
"""

import copy

import pytest
from ansible_collections.cistern.core.plugins.module_utils.citus.server import drift
from ansible_collections.cistern.core.plugins.module_utils.citus.server import settings as citus_settings
from ansible_collections.cistern.core.plugins.module_utils.citus.server.plan import (
    collect_overridden_setting_warnings,
    describe_step,
    plan_server_changes,
)
from ansible_collections.cistern.core.plugins.module_utils.host.errors import Refused
from ansible_collections.cistern.core.plugins.modules import citus_server
from case_files import Cases
from deep_merge import deep_merge
from messages import parse_expected_messages

CASES = Cases("citus/server", "want", "have", "steps", "refused", "notes")
DIRECTORY = "/etc/postgresql/15/citus"
PATHS = ("/etc/ssl/cistern-citus/ca.crt", f"{DIRECTORY}/pg_hba.conf", f"{DIRECTORY}/pg_ident.conf")
SETTINGS = {"max_connections": ("100", "100"), "shared_buffers": ("1024", "8MB"), "work_mem": ("4096", "4MB")}


def file(path):
    return {"path": path, "content": "x", "owner": "postgres", "group": "postgres", "mode": "0640"}


def make_converged_state():
    conf = file(f"{DIRECTORY}/conf.d/50-cistern.conf")
    data = {"path": "/var/lib/postgresql/15/citus", "has_files": True, "is_initialized": True, "has_databases": True}
    want = {
        "host": "db1",
        "database": {"name": "chat"},
        "version": "15",
        "cluster": "citus",
        "data_dir": "/var/lib/postgresql/15/citus",
        "conf": conf,
        "files": [file(path) for path in PATHS],
        "settings": {"max_connections": 100, "shared_buffers": "8MB", "work_mem": "4MB"},
        "restart": False,
        "tls": {"certificate_content": ""},
    }
    state = {"pending_restart": False, "sourcefile": conf["path"]}
    have = {
        "exists": True,
        "data": data,
        "configured_data": data,
        "version": (15, 20),
        "files": {each["path"]: {**each, "kind": "file", "text": "x"} for each in [conf, *want["files"]]},
        "unit": {"active": "active", "replaced": ""},
        "tls": {"trusts": True, "why": ""},
        "running": {
            "standby": False,
            "version": "15.20",
            "settings": {
                name: {"name": name, "setting": setting, "shown": shown, **state}
                for name, (setting, shown) in SETTINGS.items()
            },
        },
        "unread": False,
        "meant": {},
        "versions": {"postgresql": ("15.20", "15.20"), "citus": ("13.2.1", "13.2.1")},
    }
    return want, have


def test_yaml_test_cases_for_postgresql_server_exist():
    assert len(CASES) >= 20


@CASES.each
def test_postgresql_server_plan_has_the_expected_steps_or_refusals(path):
    case = CASES.read(path)
    want, have = (deep_merge(each, case.get(key, {})) for each, key in zip(make_converged_state(), ("want", "have")))
    untouched = copy.deepcopy((want, have))
    if "refused" in case:
        with pytest.raises(Refused) as refused:
            plan_server_changes(want, have)
        assert list(refused.value.args) == parse_expected_messages(case["refused"])
    else:
        assert [describe_step(step, want) for step in plan_server_changes(want, have)] == parse_expected_messages(
            case["steps"]
        )
        assert collect_overridden_setting_warnings(want, have) == parse_expected_messages(case.get("notes"))
    assert (want, have) == untouched


# -- Module phases


WRITE, RELOAD, RESTART, REPORT = ({"do": name} for name in ("write", "reload", "restart", "report"))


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
    assert citus_server.select_restart_steps(steps, reports_only) == taken


def test_patroni_is_still_reloaded_when_postgresql_is_restarted():
    assert citus_server.select_restart_steps([WRITE, RELOAD, RESTART], False, True) == [WRITE, RELOAD, RESTART]


def params(**change):
    usual_params = {
        "version": "15",
        "nodes": 3,
        "clients": 50,
        "address": "10.0.0.1",
        "addresses": ["10.0.0.1"],
        "port": 5432,
        "archive_command": "",
        "tls": {"ca": "/ca", "certificate": "/crt", "key": "/key"},
        "layers": [],
        "conf": {**file("/c"), "content": "# header\n"},
        "phase": "change",
    }
    return {**usual_params, **change}


@pytest.mark.parametrize(
    ("version", "has"), [(None, True), ((15, 20), True), ((15, 18), False)], ids=["fresh", "new", "old"]
)
def test_postgresql_settings_depend_on_hardware_and_installed_version(version, has):
    have = {"version": version, "facts": {"memory_mb": 1024, "cores": 2}}
    want = drift.build_desired_state(params(layers=[{"work_mem": "1MB"}]), have)
    assert want["conf"]["content"] == "# header\n" + citus_settings.render_settings(want["settings"])
    assert ("output_plugin_libraries" in want["settings"]) is has
    assert (want["settings"]["shared_buffers"], want["settings"]["work_mem"]) == ("256MB", "1MB")
    assert want["settings"]["citus.max_client_connections"] == 50


@pytest.mark.parametrize(("phase", "restart"), [("observe", False), ("change", False), ("restart", True)])
def test_postgresql_is_restarted_only_when_the_module_is_called_with_phase_restart(phase, restart):
    have = {"version": (15, 20), "facts": {"memory_mb": 1024, "cores": 2}}
    assert drift.build_desired_state(params(phase=phase), have)["restart"] is restart
