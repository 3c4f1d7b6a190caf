"""Install the source files of cache warming on a host."""

from __future__ import annotations

import grp
import os
import shutil
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field

from ..host import fs
from ..host.records import FilePath
from ..host.safety import HARMLESS, Step
from ..host.steps import apply_steps
from .warm.sources import hash_file

ENDING = ".jsonl"
MODE = 0o640


@dataclass(frozen=True)
class DataFile:
    family: str
    sha256: str
    sent: FilePath | None = None


@dataclass(frozen=True)
class Spec:
    """The options of the module cache_warm_files, which documents them."""

    directory: FilePath
    files: list[DataFile]
    group: str = "cistern-warm"


@dataclass(frozen=True)
class FileState:
    sha256: str
    gid: int
    mode: int


@dataclass(frozen=True)
class Result:
    changed: bool = False
    steps: list[str] = field(default_factory=list)
    to_transfer: list[str] = field(default_factory=list)


@dataclass(frozen=True)
class DataFileStep(Step[object, object, str]):
    """Changes a copy of a file on the controller. Its target is the directory."""

    hazard = HARMLESS
    family: str

    def get_path(self, directory: str) -> str:
        return os.path.join(directory, self.family + ENDING)


@dataclass(frozen=True)
class Write(DataFileStep):
    code = "FILE_WRITE"
    # "" until the file has been transferred.
    source: str
    gid: int

    def describe(self) -> str:
        return f"write the warming file for {self.family}"

    def apply(self, target: str) -> None:
        fs.makedirs(target)
        with fs.open(self.source, "rb") as source, fs.replacing(self.get_path(target), MODE, (0, self.gid)) as copy:
            shutil.copyfileobj(source, copy)


@dataclass(frozen=True)
class SetPermissions(DataFileStep):
    code = "FILE_SET_PERMISSIONS"
    gid: int

    def describe(self) -> str:
        return f"set the group and mode of the warming file for {self.family}"

    def apply(self, target: str) -> None:
        fs.set_attributes(self.get_path(target), (0, self.gid), MODE)


@dataclass(frozen=True)
class Remove(DataFileStep):
    code = "FILE_REMOVE"

    def describe(self) -> str:
        return f"remove the warming file for {self.family}"

    def apply(self, target: str) -> None:
        fs.unlink(self.get_path(target))


def observe_files(directory: str) -> dict[str, FileState]:
    """Return the state of each family's file."""
    found = {}
    for name in sorted(fs.listdir(directory)) if fs.isdir(directory) else []:
        path = os.path.join(directory, name)
        stat = fs.stat(path)
        if name.endswith(ENDING):
            found[name.removesuffix(ENDING)] = FileState(hash_file(path), stat.st_gid, stat.st_mode & 0o777)
    return found


def plan_changes(spec: Spec, gid: int, states: Mapping[str, FileState]) -> list[DataFileStep]:
    steps: list[DataFileStep] = []
    for file in spec.files:
        state = states.get(file.family)
        if not state or state.sha256 != file.sha256:
            steps.append(Write(file.family, file.sent or "", gid))
        elif (state.gid, state.mode) != (gid, MODE):
            steps.append(SetPermissions(file.family, gid))
    return [*steps, *map(Remove, sorted(states.keys() - {file.family for file in spec.files}))]


def converge(spec: Spec, check_mode: bool, begin_changes: Callable[[], None]) -> Result:
    """Apply the changes, unless a file must be transferred first."""
    try:
        gid = grp.getgrnam(spec.group).gr_gid
    except KeyError:
        # The cache services are not installed yet. cistern.core.cache sets the group later.
        gid = 0
    steps = plan_changes(spec, gid, observe_files(spec.directory))
    to_transfer = [step.family for step in steps if isinstance(step, Write) and not step.source]
    if steps and not check_mode and not to_transfer:
        begin_changes()
        apply_steps(steps, spec.directory)
    return Result(bool(steps), [*map(str, steps)], to_transfer)
