"""Run test stages in parallel and summarize their results. tests/run defines the stages."""

import dataclasses
import hashlib
import json
import os
import re
import subprocess
import time
from collections import Counter
from concurrent.futures import FIRST_COMPLETED, ThreadPoolExecutor, wait
from pathlib import Path

# Seconds until the first progress line. Each further interval is a quarter of the time so far, if that is longer.
PROGRESS_INTERVAL = 60
# Failure lines of pytest, Ansible and Molecule.
FAILURE = re.compile(r"\b(FAILED|ERROR) \S*tests/|^\"?E  |\bfatal: \[|Error:|: error: |^ERROR\b")
MAX_FAILURE_LINES = 12
# These files affect only the stages that list them in `inputs`. Every other file affects all stages.
SEPARATE = re.compile(
    r".*\.md$|mkdocs\.yml$|(docs|changelogs|bench|\.github)/"
    r"|tests/(alerts|changes|clients|collection|conformance|drill|integration|pythons|unit|vm|workstation)/"
    r"|(molecule|tests/scenarios)/(?!shared/)[^/]+/"
)
# A whole string, unlike a mention in a comment.
PAGE = r'"[a-z/-]+/[A-Za-z0-9_-]+\.md"'


def format_duration(seconds):
    return f"{int(seconds) // 60}:{int(seconds) % 60:02d}"


def count_outcomes(durations: str) -> Counter[str]:
    """Count the tests in the file that tests/conftest.py writes: seconds, phase, outcome, test and skip reason."""
    rows = re.findall(r"^[\d.]+\t(\w+)\t(\w+)\t.*\t(.*)$", durations, re.MULTILINE)
    return Counter(
        f"skipped: {reason or 'expected failure'}" if outcome == "skipped" else outcome
        for phase, outcome, reason in rows
        if phase == "call" or outcome != "passed"
    )


def format_counts(outcomes: Counter[str]) -> str:
    totals = Counter(outcome.partition(":")[0] for outcome in outcomes.elements())
    return ", ".join(f"{totals[name]} {name}" for name in ("passed", "failed", "skipped") if totals[name])


@dataclasses.dataclass
class Stage:
    """A named command. `exit_code` is None until the command has finished.

    An earlier pass counts only with the same `settings` and the same files. `inputs` has the path prefixes of the
    stage's own files, by default all. The directory `reports` receives its output and the durations of its tests.
    `outcomes` counts its tests as "passed", "failed" or "skipped: REASON". With a `skip_reason`, it does not run.
    Stages with the same `resource`, such as hosts with fixed addresses, never run at the same time.
    """

    name: str
    command: list
    exit_code: object = None
    seconds: float = 0
    lines: list = dataclasses.field(default_factory=list)
    settings: str = ""
    has_passed_earlier: bool = False
    inputs: tuple[str, ...] = ("",)
    reports: Path | None = None
    outcomes: Counter[str] = dataclasses.field(default_factory=Counter)
    skip_reason: str = ""
    resource: str = ""

    def __post_init__(self) -> None:
        self.resource = self.resource or self.name

    @property
    def result(self):
        if self.skip_reason:
            return "SKIPPED"
        if self.has_passed_earlier:
            return "passed earlier"
        return {None: "NOT RUN", 0: "passed"}.get(self.exit_code, f"FAILED, exit {self.exit_code}")

    def locate_report(self, extension: str) -> str:
        return str(self.reports / f"{self.name.replace(':', '-')}.{extension}") if self.reports else os.devnull

    def _create_report(self, extension: str) -> str:
        path = Path(self.locate_report(extension))
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text("")
        return str(path)

    def run(self, stream):
        """Run the command and collect its output. With `stream`, also print the output as it arrives."""
        started = time.monotonic()
        pipes = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
        try:
            durations = self._create_report("tsv")
            failures = self._create_report("failures")
            environment = {**os.environ, "CISTERN_TEST_DURATIONS": durations, "CISTERN_TEST_FAILURES": failures}
            with (
                open(self._create_report("log"), "w", buffering=1, encoding="utf-8") as log,
                subprocess.Popen(self.command, text=True, errors="replace", env=environment, **pipes) as process,
            ):
                for line in process.stdout:
                    log.write(f"{format_duration(time.monotonic() - started)} {line}")
                    self.lines.append(line)
                    if stream:
                        print(line, end="", flush=True)
            self.outcomes = count_outcomes(Path(durations).read_text(encoding="utf-8"))
            self.exit_code = process.returncode
        except OSError as error:
            self.lines.append(f"Error: {error}\n")
        self.seconds = time.monotonic() - started

    def failure_lines(self):
        """Return the output lines that identify failures, failed tests first, or else the last lines."""
        lines = [re.sub(r"\x1b\[[0-9;]*m|\x1b]8;;.*?\x1b\\|│", "", line).strip()[:200] for line in self.lines]
        matches = [line for line in dict.fromkeys(lines) if FAILURE.search(line) and "WARNING" not in line]
        matches.sort(key=lambda line: "tests/" not in line)
        return matches[:MAX_FAILURE_LINES] or list(filter(None, lines))[-MAX_FAILURE_LINES:]


class History:
    """The duration and test counts of each stage that has passed, stored in `directory` under a hash of its inputs.

    Nothing is read or recorded while the working tree has uncommitted changes.
    """

    def __init__(self, repository: Path, directory: Path) -> None:
        self.repository = repository
        self.directory = directory
        self.commit = read_clean_commit(repository)

    def _run_git(self, *arguments: str) -> str:
        done = subprocess.run(["git", *arguments], cwd=self.repository, stdout=subprocess.PIPE, text=True)
        if done.returncode != 1:  # `git grep` found nothing
            done.check_returncode()
        return done.stdout

    def _locate(self, stage: Stage, commit: str) -> Path:
        paths = [path or "." for path in stage.inputs]
        pages = tuple(self._run_git("grep", "-IEoh", PAGE, commit, "--", *paths).replace('"', "").split())
        entries = self._run_git("ls-tree", "-rz", commit).split("\0")
        inputs = [entry for entry in entries if is_input(entry.partition("\t")[2], stage, pages)]
        digest = hashlib.sha256(repr((stage.command, stage.settings, inputs)).encode()).hexdigest()
        return self.directory / f"{stage.name}-{digest[:16]}"

    def restore(self, stage: Stage) -> None:
        """Mark a stage as passed if it has passed with the same inputs."""
        if self.commit and (path := self._locate(stage, self.commit)).exists():
            stage.exit_code = 0
            stage.has_passed_earlier = True
            stage.seconds, outcomes = json.loads(path.read_text())
            stage.outcomes = Counter(outcomes)

    def record(self, stage: Stage) -> None:
        """Store the result of a finished stage. A failure cancels an earlier pass."""
        if not self.commit:
            return
        path = self._locate(stage, self.commit)
        if stage.exit_code != 0:
            path.unlink(missing_ok=True)
        elif (current := read_clean_commit(self.repository)) and self._locate(stage, current) == path:
            self.directory.mkdir(parents=True, exist_ok=True)
            path.write_text(json.dumps([stage.seconds, stage.outcomes]))


def is_input(path: str, stage: Stage, pages: tuple[str, ...]) -> bool:
    """Whether a file can affect a stage whose tests name the documentation `pages`."""
    return path.startswith(stage.inputs) or path.endswith(pages) or not SEPARATE.match(path)


def read_clean_commit(repository: Path) -> str:
    """Return the checked-out commit, or "" if there are uncommitted changes or the directory is not a Git checkout."""
    script = 'changes=$(git status --porcelain) && [ -z "$changes" ] && git rev-parse HEAD'
    return subprocess.run(["sh", "-c", script], cwd=repository, capture_output=True, text=True).stdout.strip()


def run_stages(stages, jobs, on_finish=lambda _stage: None):
    """Run the unfinished stages, `jobs` at a time. A failure does not stop the others; an interrupt does.

    A free job takes the first stage whose resource is not in use.
    """
    waiting = [stage for stage in stages if stage.exit_code is None and not stage.skip_reason]
    started = time.monotonic()
    stream = len({stage.resource for stage in waiting}) == 1
    pending = {}
    with ThreadPoolExecutor(jobs) as pool:
        try:
            while waiting or pending:
                for stage in list(waiting):
                    if len(pending) < jobs and all(stage.resource != other.resource for other in pending.values()):
                        waiting.remove(stage)
                        pending[pool.submit(stage.run, stream)] = stage
                interval = max(PROGRESS_INTERVAL, (time.monotonic() - started) / 4)
                finished = wait(pending, interval, FIRST_COMPLETED).done
                elapsed = format_duration(time.monotonic() - started)
                for stage in map(pending.pop, finished):
                    on_finish(stage)
                    log = f"; see {stage.locate_report('log')}" if stage.exit_code != 0 else ""
                    print(f"{elapsed} {stage.name}: {stage.result}{log}", flush=True)
                if not finished:
                    running = ", ".join(stage.name for stage in pending.values())
                    print(f"{elapsed} running: {running}", flush=True)
        except KeyboardInterrupt:
            pool.shutdown(cancel_futures=True)


def print_summary(stages):
    """Print a table of results. Return the exit code: 0 only if stages ran, and each one passed or was skipped."""
    skipped = [stage for stage in stages if stage.skip_reason]
    failed = [stage for stage in stages if stage.exit_code != 0 and stage not in skipped]
    passed = len(stages) - len(failed) - len(skipped)
    print(f"\n{'stage':<28} {'time':>6}  {'result':<15} tests")
    for stage in stages:
        counts = format_counts(stage.outcomes)
        print(f"{stage.name:<28} {format_duration(stage.seconds):>6}  {stage.result:<15} {counts}".rstrip())
    outcomes = sum((stage.outcomes for stage in stages), Counter())
    for outcome, count in outcomes.most_common():
        if outcome.startswith("skipped"):
            print(f"  {count} {outcome}")
    for stage in failed:
        print(f"\n{stage.name}:", *stage.failure_lines(), f"Log: {stage.locate_report('log')}", sep="\n  ")
    print(f"Stages: {passed} passed, {len(failed)} failed, {len(skipped)} skipped.", end=" ")
    print(f"Tests: {format_counts(outcomes) or 'none'}.")
    return int(bool(failed) or not passed)


def print_skipped(stages: list[Stage]) -> None:
    """Print a prominent list of the skipped stages with their reasons."""
    for reason in dict.fromkeys(stage.skip_reason for stage in stages if stage.skip_reason):
        names = ", ".join(stage.name for stage in stages if stage.skip_reason == reason)
        print("*" * 100, f"[STAGES_SKIPPED] WARNING: these stages did NOT run: {names}", reason, "*" * 100, sep="\n")
