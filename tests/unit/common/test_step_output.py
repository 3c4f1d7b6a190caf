"""Operators see steps as plain sentences: in progress lines, in failed results and inside error messages."""

from unittest import mock

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host.steps import EnableUnit, require_convergence
from ansible_collections.cistern.core.plugins.plugin_utils.common.action import (
    ReportingAction,
    format_task_result_lines,
)
from ansible_collections.cistern.core.plugins.plugin_utils.common.polling import PollingAction
from messages import extract_codes

STEP = EnableUnit("a.service")


def test_progress_and_failed_results_contain_no_step_code(monkeypatch):
    monkeypatch.delenv("CISTERN_STEP_CODES", raising=False)
    task = mock.Mock(args={}, async_val=0, check_mode=False, no_log=False)
    action = PollingAction(task, mock.Mock(), mock.Mock(), mock.Mock(), mock.Mock(), None)
    action._display = mock.Mock()
    failure = {"failed": True, "msg": "[HOST_STEP_FAILED] no space", "steps": [str(STEP)]}
    action._execute_module = mock.Mock(side_effect=[{"progress": {"message": str(STEP)}}, failure])

    result = action.run(task_vars={"inventory_hostname": "a"})

    assert (result["steps"], result["msg"]) == ([STEP.describe()], failure["msg"])
    assert {call.args[0] for call in action._display.display.call_args_list} == {f"  a: {STEP.describe()}"}


@pytest.mark.parametrize(("check_mode", "prefix"), [(True, "would "), (False, "")])
def test_dry_run_words_its_steps_as_a_prediction(monkeypatch, check_mode, prefix):
    monkeypatch.delenv("CISTERN_STEP_CODES", raising=False)
    task = mock.Mock(args={}, async_val=0, check_mode=check_mode, no_log=False)
    action = ReportingAction(task, mock.Mock(), mock.Mock(), mock.Mock(), mock.Mock(), None)
    action._execute_module = mock.Mock(return_value={"steps": [str(STEP)]})
    result = action.run(task_vars={"inventory_hostname": "a"})
    assert format_task_result_lines("a", result) == [f"  a: {prefix}{STEP.describe()}"]


def test_warning_among_the_steps_of_a_dry_run_is_not_a_prediction():
    assert format_task_result_lines("a", {"steps": ["warning: b"], "dry_run": True}) == ["  a: warning: b"]


def test_pending_steps_are_printed_without_a_code(monkeypatch):
    monkeypatch.delenv("CISTERN_STEP_CODES", raising=False)
    assert format_task_result_lines("a", {"pending": [str(STEP)]}) == [f"  a: {STEP.describe()}"]


def test_error_for_remaining_steps_has_only_its_own_code():
    with pytest.raises(RuntimeError, match=STEP.unit) as caught:
        require_convergence([STEP])
    assert extract_codes(str(caught.value)) == ["HOST_NOT_CONVERGED"]


def test_only_a_new_furthest_position_restarts_the_timeout(monkeypatch):
    positions = [[0, 500], [1, 0], [1, 900], [1, 800], [1, 900]]
    timeouts = []

    def run_module(module_args, task_vars):
        timeouts.append(module_args["timeout"])
        return {"progress": {"message": "", "position": positions.pop(0)}} if positions else {}

    monkeypatch.setattr(f"{PollingAction.__module__}.time", mock.Mock(monotonic=lambda: 10 * len(timeouts)))
    action = mock.Mock(_execute_module=run_module)
    PollingAction.poll_until_done(action, {"timeout": 20}, {"inventory_hostname": "a"})
    assert timeouts == [20, 20, 20, 20, 10, 0]
