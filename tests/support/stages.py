"""Run test stages in parallel and summarize their results. tests/run defines the stages."""

import dataclasses
import re
import subprocess
import time
from concurrent.futures import FIRST_COMPLETED, ThreadPoolExecutor, wait

PROGRESS_INTERVAL = 30
# Failure lines of pytest, Ansible and Molecule.
FAILURE = re.compile(r"\b(FAILED|ERROR) \S*tests/|^(- )?E  |\bfatal: \[|Error:")
MAX_FAILURE_LINES = 12


def format_duration(seconds):
    return f"{int(seconds) // 60}:{int(seconds) % 60:02d}"


@dataclasses.dataclass
class Stage:
    """A named command. `exit_code` is None until the command has finished."""

    name: str
    command: list
    exit_code: object = None
    seconds: float = 0
    lines: list = dataclasses.field(default_factory=list)

    @property
    def result(self):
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


def run_stages(stages, jobs):
    """Run `jobs` stages at a time, in order. A failure does not stop the others; an interrupt does."""
    started, stream = time.monotonic(), len(stages) == 1
    with ThreadPoolExecutor(jobs) as pool:
        pending = {pool.submit(stage.run, stream): stage for stage in stages}
        try:
            while pending:
                finished = wait(pending, PROGRESS_INTERVAL, FIRST_COMPLETED).done
                for stage in map(pending.pop, finished):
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
