"""The test runner reports success only if every stage ran and passed."""

import pytest
from stages import Stage, print_summary, run_stages


@pytest.mark.parametrize(
    ("command", "exit_code"), [(["true"], 0), (["false"], 1), (["/nonexistent"], 1), (["sh", "-c", "kill -9 $$"], 1)]
)
def test_suite_runner_runs_all_stages_and_exits_with_1_if_any_stage_fails(command, exit_code):
    stages = [Stage("first", command), Stage("second", ["true"])]
    run_stages(stages, jobs=1)
    assert print_summary(stages) == exit_code
    assert stages[1].exit_code == 0


def test_suite_runner_fails_if_a_stage_never_started():
    stages = [Stage("first", ["true"]), Stage("second", ["true"])]
    run_stages(stages[:1], jobs=1)
    assert print_summary(stages) == 1


def test_suite_runner_fails_if_it_ran_no_stages():
    assert print_summary([]) == 1
