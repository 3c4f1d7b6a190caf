"""Validate new configuration files with the program that reads them, before they replace the current files."""

from __future__ import annotations

import contextlib
import os
import re
import shutil
import subprocess
from collections.abc import Iterable, Iterator, Sequence

from ..host import fs
from ..host.errors import Refused
from ..host.files import File
from ..host.findings import Finding
from ..host.steps import EnableUnit, WriteFile
from .spec import COMMAND_TIMEOUT_SECONDS, Check, UnitsSpec
from .steps import (
    BackUpFile,
    ReloadUnit,
    RemoveUnlistedFile,
    RestartUnit,
    StartUnit,
    StopUnit,
    UnitsStep,
    WaitUntilReady,
)

# Placeholder in a check's command for the directory that contains the candidate files.
ROOT = "{root}"


def select_validation_commands(spec: UnitsSpec, steps: Iterable[UnitsStep]) -> list[Check]:
    """Return the validation commands to run before the planned steps are applied.

    A command is selected if the steps change one of the files that it checks, or act on a unit that reads one.
    """
    read_by = {unit.name: unit.files + unit.reloads for unit in spec.units}
    paths = []
    for step in steps:
        if isinstance(step, WriteFile):
            paths.append(step.file.path)
        elif isinstance(step, (BackUpFile, RemoveUnlistedFile)):
            paths.append(step.path)
        elif isinstance(step, (StopUnit, StartUnit, RestartUnit, ReloadUnit, WaitUntilReady, EnableUnit)):
            paths += read_by.get(step.unit, [])
    return [check for check in spec.checks if any(path.startswith(tuple(check.files)) for path in paths)]


def validate_files_before_install(checks: Iterable[Check], wanted: Sequence[File], may_be_missing: bool) -> None:
    """Run each validation command on temporary copies of the new files. Raises Refused if a command fails.

    The copies are staged under a private root directory.
    With `may_be_missing`, checks whose program is not installed are skipped.
    """
    for check in checks:
        if may_be_missing and not shutil.which(check.command[0]):
            continue
        with stage_files(wanted, check.files) as root:
            _run_validation_command([word.replace(ROOT, root) for word in check.command], root)


@contextlib.contextmanager
def stage_files(wanted: Sequence[File], prefixes: Sequence[str]) -> Iterator[str]:
    """Yield a private root directory with copies of the files whose paths start with one of `prefixes`."""
    with fs.temporary_directory("cistern-candidate-", fs.find_memory_directory()) as root:
        for file in wanted:
            if file.path.startswith(tuple(prefixes)) and not file.absent:
                _write_temporary_copy(root + file.path, file.text)
        yield root


def list_failures(checks: Iterable[Check], wanted: Sequence[File]) -> list[str]:
    """Return the error of the first validation command that fails, or []. Missing programs are skipped."""
    try:
        validate_files_before_install(checks, wanted, may_be_missing=True)
    except Refused as error:
        return [str(Finding.from_error("FILE_VALIDATION_FAILED", error))]
    return []


def _write_temporary_copy(path: str, content: str | None) -> None:
    fs.makedirs(os.path.dirname(path) if content is not None else path)
    if content is not None:
        with fs.open(path, "w", encoding="utf-8") as file:
            file.write(content)


def _run_validation_command(command: list[str], root: str) -> None:
    try:
        process = subprocess.run(command, capture_output=True, text=True, check=False, timeout=COMMAND_TIMEOUT_SECONDS)
    except subprocess.TimeoutExpired as error:
        raise Refused(
            Finding("FILE_VALIDATION_FAILED", f"{command[0]} did not finish in {COMMAND_TIMEOUT_SECONDS} s")
        ) from error
    except FileNotFoundError as error:
        raise Refused(Finding("FILE_VALIDATOR_MISSING", f"{command[0]} is not installed")) from error
    if process.returncode:
        lines = [line.strip() for line in (process.stdout + process.stderr).splitlines() if "SUCCESS" not in line]
        # Quoted text in a parser's error may be a secret. Go escapes double quotes in it, but not backticks.
        masked = [re.sub(r'`.*`|"(\\.|[^"\\])*"', "(hidden)", line) for line in lines if line]
        message = " ".join(masked).replace(root, "")
        raise Refused(
            Finding("FILE_VALIDATION_FAILED", f"{' '.join(command[:-1]).replace(root, '')} failed: {message}")
        )
