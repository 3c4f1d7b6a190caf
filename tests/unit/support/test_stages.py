"""The test runner reports success only if every stage ran and passed."""

import shlex
import subprocess

import pytest
from citus_packages import Source
from stages import History, Stage, print_skipped, print_summary, run_stages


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


def test_stage_whose_hosts_are_busy_waits_without_occupying_a_job(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    stages = [
        build_stage("first", "timeout 30 sh -c 'until [ -e other ]; do sleep .05; done' && touch first", resource="a"),
        build_stage("second", "test -e first", resource="a"),
        build_stage("other", "touch other"),
    ]
    run_stages(stages, jobs=2)
    assert [stage.exit_code for stage in stages] == [0, 0, 0]


@pytest.fixture
def checkout(tmp_path):
    path = tmp_path / "checkout"
    subprocess.run(["git", "init", "--quiet", path], check=True)
    commit(path)
    return path


def commit(checkout):
    identity = ["-c", "user.name=test", "-c", "user.email=test@example.org", "-c", "commit.gpgsign=false"]
    subprocess.run(["git", "add", "--all"], cwd=checkout, check=True)
    subprocess.run(["git", *identity, "commit", "--quiet", "--allow-empty", "-mtest"], cwd=checkout, check=True)


def commit_file(checkout, path, text="changed"):
    (checkout / path).parent.mkdir(parents=True, exist_ok=True)
    (checkout / path).write_text(text)
    commit(checkout)


def build_stage(name, command, **fields):
    return Stage(name, ["sh", "-c", f"echo started; {command}"], **fields)


def resume(checkout, settings="", inputs=("",), **commands):
    """Run stages as `make test-all` does, and return the names of the stages that were started."""
    history = History(checkout, checkout.parent / "history")
    stages = [build_stage(name, command, settings=settings, inputs=inputs) for name, command in commands.items()]
    for stage in stages:
        history.restore(stage)
    run_stages(stages, 1, history.record)
    return [stage.name for stage in stages if stage.lines]


def test_second_run_on_a_commit_repeats_only_the_stages_that_have_not_passed(checkout):
    assert resume(checkout, good="true", bad="false") == ["good", "bad"]
    assert resume(checkout, good="true", bad="true") == ["bad"]
    assert resume(checkout, good="true", bad="true") == []
    assert resume(checkout, "another Citus", good="true") == ["good"]
    commit_file(checkout, "README.md")
    assert resume(checkout, good="true") == ["good"]


@pytest.mark.parametrize(
    ("path", "is_repeated"),
    [
        ("README.md", False),
        ("docs/redis/other.md", False),
        ("tests/unit/test_new.py", False),
        ("molecule/citus_ha/inventory.yml", False),
        ("docs/redis/named.md", True),
        ("molecule/citus/inventory.yml", True),
        ("molecule/shared/create.yml", True),
        ("tests/scenarios/conftest.py", True),
        ("tests/support/plays.py", True),
        ("roles/redis/tasks/main.yml", True),
        ("unknown/file", True),
    ],
)
def test_pass_survives_only_a_commit_that_cannot_affect_the_stage(checkout, path, is_repeated):
    inputs = ("molecule/citus/", "tests/scenarios/citus/")
    commit_file(checkout, "tests/scenarios/citus/test_page.py", 'follow("redis/named.md")  # see docs/redis/other.md')
    resume(checkout, inputs=inputs, citus="true")
    commit_file(checkout, path)
    assert bool(resume(checkout, inputs=inputs, citus="true")) == is_repeated


def test_pass_keeps_its_duration(checkout):
    history = History(checkout, checkout.parent / "history")
    history.record(build_stage("slow", "true", exit_code=0, seconds=75))
    history.restore(stage := build_stage("slow", "true"))
    assert stage.seconds == 75


def test_summary_counts_the_tests_of_an_earlier_pass_with_the_reasons_for_skips(checkout, capsys):
    rows = [
        "0\tsetup\tskipped\ta.py::test\trequires root",
        "1\tsetup\tpassed\tb.py::test\t",
        "0\tcall\tpassed\tb.py::test\t",
    ]
    command = f'printf "%s\\n" {shlex.join(rows)} > "$CISTERN_TEST_DURATIONS"'
    history = History(checkout, checkout.parent / "history")
    run_stages([build_stage("unit", command, reports=checkout.parent)], 1, history.record)
    history.restore(stage := build_stage("unit", command))
    print_summary([stage])
    output = capsys.readouterr().out
    assert "1 skipped: requires root" in output
    assert stage.outcomes == {"passed": 1, "skipped: requires root": 1}


def test_passing_stages_print_none_of_their_output(capsys):
    run_stages([build_stage("first", "true"), build_stage("second", "true")], jobs=1)
    assert "started" not in capsys.readouterr().out


def test_summary_shows_the_error_and_the_log_of_a_failed_stage(tmp_path, capsys):
    stages = [build_stage("first", "echo 'E   assert 1 == 2'; false", reports=tmp_path), build_stage("second", "true")]
    run_stages(stages, jobs=1)
    print_summary(stages)
    output = capsys.readouterr().out
    assert "assert 1 == 2" in output and str(tmp_path / "first.log") in output


@pytest.mark.parametrize(("command", "exit_code"), [("true", 0), ("false", 1)])
def test_skipped_stage_is_listed_and_leaves_the_exit_code_to_the_others(command, exit_code, capsys):
    stages = [build_stage("hosts", "false", skip_reason="no containers"), build_stage("other", command)]
    run_stages(stages, jobs=1)
    assert print_summary(stages) == exit_code and not stages[0].lines
    capsys.readouterr()
    print_skipped(stages)
    output = capsys.readouterr().out
    assert "hosts" in output and "no containers" in output and "other" not in output


def test_directory_with_a_new_citus_package_is_another_source(tmp_path):
    source = Source(tmp_path.as_uri())
    before = source.identify()
    (tmp_path / "citus.deb").write_text("new")
    assert source.identify() != before


def test_stage_stores_its_output_and_the_durations_of_its_tests(tmp_path):
    build_stage("group:name", 'echo 1.5 >> "$CISTERN_TEST_DURATIONS"', reports=tmp_path).run(stream=False)
    assert (tmp_path / "group-name.log").read_text().endswith(" started\n")
    assert (tmp_path / "group-name.tsv").read_text() == "1.5\n"


def test_results_do_not_count_with_uncommitted_changes(checkout):
    resume(checkout, clean="true")
    assert resume(checkout, edited=f"touch {checkout}/file") == ["edited"]
    for _attempt in range(2):
        assert resume(checkout, clean="true") == ["clean"]
    (checkout / "file").unlink()
    assert resume(checkout, clean="true", edited=f"touch {checkout}/file") == ["edited"]


def test_failure_cancels_an_earlier_pass(checkout):
    resume(checkout, flaky="true")
    History(checkout, checkout.parent / "history").record(build_stage("flaky", "true", exit_code=1))
    assert resume(checkout, flaky="true") == ["flaky"]
