"""Run test stages in parallel and summarize their results. tests/run defines the stages."""

import dataclasses
import hashlib
import re
import subprocess
import time
from concurrent.futures import FIRST_COMPLETED, ThreadPoolExecutor, wait
from pathlib import Path

PROGRESS_INTERVAL = 30
# Failure lines of pytest, Ansible and Molecule.
FAILURE = re.compile(r"\b(FAILED|ERROR) \S*tests/|^(- )?E  |\bfatal: \[|Error:")
MAX_FAILURE_LINES = 12


def format_duration(seconds):
    return f"{int(seconds) // 60}:{int(seconds) % 60:02d}"


@dataclasses.dataclass
class Stage:
    """A named command. `exit_code` is None until the command has finished.

    `settings` describes whatever else influences the result. An earlier pass counts only with the same settings.
    """

    name: str
    command: list
    exit_code: object = None
    seconds: float = 0
    lines: list = dataclasses.field(default_factory=list)
    settings: str = ""
    has_passed_earlier: bool = False

    @property
    def result(self):
        if self.has_passed_earlier:
            return "passed earlier on this commit"
        return {None: "NOT RUN", 0: "passed"}.get(self.exit_code, f"FAILED, exit {self.exit_code}")

    def run(self, stream):
        """Run the command and collect its output. With `stream`, also print the output as it arrives."""
        started = time.monotonic()
        pipes = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
        try:
            with subprocess.Popen(self.command, text=True, errors="replace", **pipes) as process:
                for line in process.stdout:
                    self.lines.append(line)
                    if stream:
                        print(line, end="", flush=True)
            self.exit_code = process.returncode
        except OSError as error:
            self.lines.append(f"Error: {error}\n")
        self.seconds = time.monotonic() - started

    def failure_lines(self):
        """Return the output lines that identify failures, failed tests first, or else the last lines."""
        lines = [re.sub(r"\x1b\[[0-9;]*m|│", "", line).strip()[:200] for line in self.lines]
        matches = sorted(dict.fromkeys(filter(FAILURE.search, lines)), key=lambda line: "tests/" not in line)
        return matches[:MAX_FAILURE_LINES] or list(filter(None, lines))[-MAX_FAILURE_LINES:]


class History:
    """The stages that have passed on a repository's current commit, stored as files in `directory`.

    Nothing is read or recorded while the working tree has uncommitted changes.
    """

    def __init__(self, repository: Path, directory: Path) -> None:
        self.repository, self.commit = repository, read_clean_commit(repository)
        self.directory = directory / self.commit

    def _path(self, stage: Stage) -> Path:
        return self.directory / f"{stage.name}-{hashlib.sha256(stage.settings.encode()).hexdigest()[:12]}"

    def restore(self, stage: Stage) -> None:
        """Mark a stage as passed if it has passed before."""
        if self.commit and self._path(stage).exists():
            stage.exit_code, stage.has_passed_earlier = 0, True

    def record(self, stage: Stage) -> None:
        """Store the result of a finished stage. A failure cancels an earlier pass."""
        if stage.exit_code != 0:
            self._path(stage).unlink(missing_ok=True)
        elif self.commit and self.commit == read_clean_commit(self.repository):
            self.directory.mkdir(parents=True, exist_ok=True)
            self._path(stage).touch()


def read_clean_commit(repository: Path) -> str:
    """Return the checked-out commit, or "" if there are uncommitted changes or the directory is not a Git checkout."""
    script = 'changes=$(git status --porcelain) && [ -z "$changes" ] && git rev-parse HEAD'
    return subprocess.run(["sh", "-c", script], cwd=repository, capture_output=True, text=True).stdout.strip()


def run_stages(stages, jobs, on_finish=lambda _stage: None):
    """Run the unfinished stages in order, `jobs` at a time. A failure does not stop the others; an interrupt does."""
    stages = [stage for stage in stages if stage.exit_code is None]
    started, stream = time.monotonic(), len(stages) == 1
    with ThreadPoolExecutor(jobs) as pool:
        pending = {pool.submit(stage.run, stream): stage for stage in stages}
        try:
            while pending:
                finished = wait(pending, PROGRESS_INTERVAL, FIRST_COMPLETED).done
                for stage in map(pending.pop, finished):
                    on_finish(stage)
                    print(f"\n=== {stage.name}: {stage.result} ({format_duration(stage.seconds)})")
                    print("" if stream else "".join(stage.lines), flush=True)
                if not finished:
                    running = ", ".join(stage.name for future, stage in pending.items() if future.running())
                    print(f"{format_duration(time.monotonic() - started)} running: {running}", flush=True)
        except KeyboardInterrupt:
            pool.shutdown(cancel_futures=True)


def print_summary(stages):
    """Print a table of results. Return the exit code: 0 only if every stage ran and passed."""
    failed = [stage for stage in stages if stage.exit_code != 0]
    print(f"\n{'stage':<28} {'time':>6}  result")
    for stage in stages:
        print(f"{stage.name:<28} {format_duration(stage.seconds):>6}  {stage.result}")
    for stage in failed:
        print(f"{stage.name}:", *stage.failure_lines(), sep="\n  ")
    print(f"{len(stages) - len(failed)} passed, {len(failed)} failed")
    return int(bool(failed) or not stages)
