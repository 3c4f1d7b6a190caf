"""Results of the citus_restore and citus_backup modules. Restore errors are returned while a rollback is possible."""

import types

import pytest
from ansible_collections.cistern.core.plugins.module_utils.backup.citus.spec import CitusBackupResult, PointRequest
from ansible_collections.cistern.core.plugins.module_utils.citus.restore import apply
from ansible_collections.cistern.core.plugins.module_utils.citus.restore.journal import (
    Journal,
    read_journal,
    write_journal,
)
from ansible_collections.cistern.core.plugins.module_utils.citus.restore.points import Listing, ListRequest
from ansible_collections.cistern.core.plugins.module_utils.host import records
from ansible_collections.cistern.core.plugins.module_utils.host.errors import Failed, Refused
from ansible_collections.cistern.core.plugins.module_utils.host.findings import Finding
from ansible_collections.cistern.core.plugins.module_utils.host.programs import BackupJobRunner
from fake_citus_node import HBA
from local_host import ModuleFailed, run_module
from messages import Message

NODE = {
    "version": "15",
    "cluster": "citus",
    "data_dir": "/srv/citus",
    "port": 5432,
    "database": "chat",
    "roles": ["a", "b"],
    "locale": "en_US.UTF-8",
    "is_backed_up": True,
    "source_dir": "",
    "replaces_source": False,
}
PLAN = {"point": "noon", "label": "20261128-110000F"}
UNIT = "cistern-citus-backup-citus"


DONE = Finding("BACKUP_CREATE", "done")


@pytest.fixture
def module(tmp_path):
    """Return a function (module, check, **options) that runs a module and returns its result."""

    def run(which, check=False, **options):
        restore = {"node": NODE, "plan": PLAN, "hba": records.dump(HBA)} if which == "citus_restore" else {}
        try:
            return {
                "failed": False,
                **run_module(which, {"unit": UNIT, "state": str(tmp_path), **restore, **options}, check),
            }
        except ModuleFailed as failure:
            return failure.result

    return run


@pytest.fixture
def programs(monkeypatch):
    """Fake the backup jobs. `requests` records the calls, and `error` is raised if it is set."""
    found = types.SimpleNamespace(requests=[], error=None)

    def run(_self, operation, result_type, request=None):
        found.requests.append((operation, request))
        if found.error:
            raise found.error
        return Listing(DONE, [], {}) if result_type is Listing else CitusBackupResult(DONE, None)

    monkeypatch.setattr(BackupJobRunner, "run_backup_operation", run)
    return found


@pytest.fixture
def phases(monkeypatch):
    """Fake Restore. `taken` records the phases, `fails` is {phase: exception}, and each reports `problems`, `notes`."""
    found = types.SimpleNamespace(taken=[], fails={}, problems=[], notes=[])

    class Restore:
        def __init__(self, spec, _programs):
            assert (records.dump(spec.node), spec.plan.point) == (NODE, "noon")
            found.spec, self.problems, self.notes = spec, found.problems, found.notes

        def __getattr__(self, method):
            def take():
                found.taken.append(phase := method.removesuffix("_data"))
                if phase in found.fails:
                    raise found.fails[phase]

            return take

    monkeypatch.setattr(apply, "Restore", Restore)
    return found


def test_restore_module_lists_restore_points_in_check_mode_too(module, programs):
    source = {"conf": "geheim"}
    for check in (False, True):
        found = module("citus_restore", check, phase="observe", source=source)
        assert (found["failed"], found["changed"], found["journal"], found["points"]) == (
            False,
            False,
            records.dump(Journal()),
            [],
        )
    assert programs.requests == [("list", ListRequest(source))] * 2


def test_restore_module_returns_saved_progress_even_if_the_repository_is_unreachable(module, programs):
    programs.error = Refused("the repository does not answer")
    found = module("citus_restore", phase="observe")
    assert (found["repository_error"], found["points"]) == (Message("BACKUP_FAILED", programs.error), [])
    assert "journal" in found


def test_restore_module_runs_only_the_requested_phase(module, phases):
    for phase in ("fetch", "close", "replace", "finish"):
        found = module("citus_restore", phase=phase, source={"conf": "geheim"}, password="secret")
        assert (found["changed"], found["problems"], len(found["steps"])) == (True, [], 1)
    assert phases.taken == ["fetch", "close", "replace", "finish"]
    assert (phases.spec.source, phases.spec.password) == ({"conf": "geheim"}, "secret")


def test_restore_in_check_mode_reports_same_steps_without_running_them(module, phases):
    for phase in ("fetch", "close", "replace", "verify", "finish"):
        reported = module("citus_restore", True, phase=phase)
        taken, phases.taken = phases.taken, []
        assert (
            reported["steps"] == module("citus_restore", phase=phase)["steps"] and reported["changed"] and taken == []
        )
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
def test_restore_module_reports_its_steps_for_downloading_blocking_clients_and_replacing_data(module, plan, steps):
    assert [
        module("citus_restore", True, phase=phase, plan=plan)["steps"] for phase in ("fetch", "close", "replace")
    ] == [[s] for s in steps]


@pytest.mark.parametrize("phase", ["fetch", "close", "replace"])
def test_restore_module_returns_errors_as_results_instead_of_failing_until_the_final_phase(module, phases, phase):
    phases.fails[phase] = Refused("no room")
    found = module("citus_restore", phase=phase)
    assert (found["failed"], found["changed"], found["problems"]) == (
        False,
        True,
        [Message("RESTORE_FAILED", "no room")],
    )


def test_restore_module_returns_all_verification_problems(module, phases):
    phases.problems = [Finding("CITUS_NODE_UNREACHABLE", host) for host in ("db2", "db3")]
    assert module("citus_restore", phase="verify")["problems"] == records.dump(phases.problems)


def test_final_restore_phase_rolls_back_if_any_node_had_a_problem(module, phases):
    found = module("citus_restore", phase="finish", problems=["db2: no room"])
    assert phases.taken == ["roll_back"] and found["steps"] == [Message("RESTORE_ROLL_BACK")]
    assert module("citus_restore", True, phase="finish", problems=["db2: no room"])["changed"] is False


def test_node_does_not_roll_back_a_restore_once_other_nodes_serve_the_restored_data(module, phases):
    """Those nodes would have the restored data, and this node the previous data."""
    found = module("citus_restore", phase="finish", problems=["db2: no room"], plan={**PLAN, "admits_clients": True})
    assert phases.taken == [] and found["failed"]
    assert found["msg"] == Message("RESTORE_ROLLBACK_REFUSED", "db2: no room", "RESTORE_INCOMPLETE")


def test_error_in_the_final_restore_phase_fails_the_module(module, phases):
    for problems, phase in (([], "finish"), (["db2: no room"], "roll_back")):
        phases.fails = {phase: Failed("the server does not answer")}
        found = module("citus_restore", phase="finish", problems=problems)
        assert (
            found["msg"] == Message("RESTORE_FAILED", "the server does not answer", "RESTORE_INCOMPLETE")
            and found["failed"]
        )


def test_failure_to_resume_backups_does_not_fail_the_restore(module, phases):
    phases.notes = [Finding("RESTORE_BACKUPS_NOT_RESUMED", "backups could not be resumed")]
    assert module("citus_restore", phase="finish")["notes"] == [Message("RESTORE_BACKUPS_NOT_RESUMED")]


def test_end_of_the_run_is_recorded_once_and_not_in_check_mode(module, tmp_path):
    write_journal(str(tmp_path), Journal("done", "noon"))
    for check, changed, has_run_ended in ((True, False, False), (False, True, True), (False, False, True)):
        assert module("citus_restore", check, phase="end")["changed"] == changed
        assert read_journal(str(tmp_path)).has_run_ended == has_run_ended


# -- Manual backups


@pytest.mark.parametrize(
    ("options", "request_of_it"),
    [
        ({"operation": "full"}, None),
        ({"operation": "differential", "name": ""}, None),
        ({"operation": "point", "name": "noon"}, PointRequest("noon")),
        ({"operation": "point"}, PointRequest()),
    ],
)
def test_backup_module_starts_requested_job(module, programs, options, request_of_it):
    assert module("citus_backup", **options)["steps"] == [str(DONE)]
    assert programs.requests == [(options["operation"], request_of_it)]


def test_citus_backup_takes_no_backup_in_check_mode(module, programs):
    found = module("citus_backup", True, operation="point")
    assert (found["changed"], found["steps"], programs.requests) == (True, [Message("BACKUP_CREATE_RESTORE_POINT")], [])


def test_error_of_a_failed_backup_suggests_a_journalctl_command(module, programs):
    programs.error = Refused("the repository is full")
    found = module("citus_backup", operation="full")
    assert found["failed"] and found["msg"] == Message("BACKUP_FAILED", programs.error, f"journalctl -u '{UNIT}@*'")
