"""The test runner reports success only if every stage ran and passed."""

import subprocess

import pytest
from stages import History, Stage, print_summary, run_stages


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


@pytest.fixture
def checkout(tmp_path):
    path = tmp_path / "checkout"
    subprocess.run(["git", "init", "--quiet", path], check=True)
    commit(path)
    return path


def commit(checkout):
    identity = ["-c", "user.name=test", "-c", "user.email=test@example.org", "-c", "commit.gpgsign=false"]
    subprocess.run(["git", *identity, "commit", "--quiet", "--allow-empty", "-mtest"], cwd=checkout, check=True)


def resume(checkout, settings="", **commands):
    """Run stages as `make test-all` does, and return the names of the stages that were started."""
    history = History(checkout, checkout.parent / "history")
    stages = [
        Stage(name, ["sh", "-c", f"echo started; {command}"], settings=settings) for name, command in commands.items()
    ]
    for stage in stages:
        history.restore(stage)
    run_stages(stages, 1, history.record)
    return [stage.name for stage in stages if stage.lines]


def test_second_run_on_a_commit_repeats_only_the_stages_that_have_not_passed(checkout):
    assert resume(checkout, good="true", bad="false") == ["good", "bad"]
    assert resume(checkout, good="true", bad="true") == ["bad"]
    assert resume(checkout, good="true", bad="true") == []
    assert resume(checkout, "another Citus", good="true") == ["good"]
    commit(checkout)
    assert resume(checkout, good="true") == ["good"]


def test_results_do_not_count_with_uncommitted_changes(checkout):
    resume(checkout, clean="true")
    assert resume(checkout, edited=f"touch {checkout}/file") == ["edited"]
    for _attempt in range(2):
        assert resume(checkout, clean="true") == ["clean"]
    (checkout / "file").unlink()
    assert resume(checkout, clean="true", edited="true") == ["edited"]


def test_failure_cancels_an_earlier_pass(checkout):
    resume(checkout, flaky="true")
    History(checkout, checkout.parent / "history").record(Stage("flaky", [], exit_code=1))
    assert resume(checkout, flaky="true") == ["flaky"]
