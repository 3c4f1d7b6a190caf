"""The rule for a missing backup repository: once it has been used, only the operator's confirmation starts a new one.

An emptied repository cannot be told from one that is not mounted. The jobs record the repository's location in their
state file, and a run with the confirmation deletes that file. For a host without the record, a run compares the
repository's directory with /etc/fstab and with the other hosts.
"""

from __future__ import annotations

import json
import os
import subprocess
from dataclasses import dataclass

from . import files, fs
from .findings import Finding
from .quoting import quote_shell

FSTAB = "/etc/fstab"
MOUNTS = "/proc/self/mounts"
# A network mount whose server is down must not block the inspection of a host.
TIMEOUT_SECONDS = 10


@dataclass(frozen=True)
class DirectorySpec:
    """A repository that is a directory on each host, and may be a mount."""

    path: str
    # Its subdirectory that is never empty in a repository.
    index: str
    # The jobs' user, their name for the repository, and their state and configuration files.
    user: str
    location: str
    state_file: str
    job_file: str


@dataclass(frozen=True)
class DirectoryState:
    location: str
    # The entries of the index. None if it cannot be read, which the jobs report.
    entries: list[str] | None
    was_used: bool = False
    # The mount point of the directory, or "/" if it shares a file system with the host's own state.
    volume: str = "/"
    # A mount point of /etc/fstab that contains the directory and is not mounted.
    unmounted: str = ""

    @property
    def is_lost(self) -> bool:
        return self.was_used and self.entries == []


def format_confirmation(name: str) -> str:
    """Return the value of cistern_confirm for a deployment or host. Unlike the bare name, it accepts no other risk."""
    return f"{name}:repository"


def describe_lost_repository(location: str, deployment: str, playbook: str) -> Finding:
    return Finding(
        "BACKUP_REPOSITORY_LOST",
        f"the backup repository {location} has been in use, but its backups are not there",
        "If it is on a volume, mount that. If it was emptied or replaced, start a new repository: run "
        f"cistern.core.{playbook} -e cistern_confirm={format_confirmation(deployment)}",
    )


def describe_unmounted_repository(location: str, mount_point: str) -> Finding:
    return Finding(
        "BACKUP_REPOSITORY_NOT_MOUNTED",
        f"the backup repository {location} belongs on {mount_point}, which is not mounted",
        f"Run `mount {quote_shell(mount_point)}`. If the volume is gone, remove its line from /etc/fstab",
    )


def observe_directory(spec: DirectorySpec | None) -> DirectoryState | None:
    """Return None without `spec`, which stands for a remote repository or disabled backups."""
    if spec is None:
        return None
    if not _is_responding(spec.path):
        return DirectoryState(location=spec.location, entries=None)
    volumes = _list_mount_points(MOUNTS, spec.path) - _list_mount_points(MOUNTS, spec.state_file)
    return DirectoryState(
        location=spec.location,
        entries=_list_index(spec),
        was_used=read_used_location(spec.user, spec.state_file, spec.job_file) == spec.location,
        volume=max(volumes, key=len, default="/"),
        unmounted=find_unmounted_volume(spec.path),
    )


def find_unmounted_volume(path: str) -> str:
    """Return the outermost mount point of /etc/fstab that contains `path` and is not mounted, or ""."""
    missing = _list_mount_points(FSTAB, path) - _list_mount_points(MOUNTS, path)
    return min(missing, key=len, default="")


def read_used_location(user: str, state_file: str, job_file: str) -> str:
    """Return the repository that the jobs have used, or "". A state that has no such field refers to the jobs' own."""
    with fs.as_user(user):
        state = parse_object(fs.read_text_or_empty(state_file))
    installed = parse_object(fs.read_text_or_empty(job_file)).get("shown", "")
    return str(state.get("repository", installed)) if state else ""


def parse_object(text: str) -> dict[str, object]:
    """Return a JSON object that may follow a comment, or {} if the text is anything else."""
    try:
        found = json.loads("\n".join(files.strip_comments(text)))
    except ValueError:
        return {}
    return found if isinstance(found, dict) else {}


def _is_responding(path: str) -> bool:
    """statfs(2) always contacts the server of a network mount, and triggers an automount. The path need not exist."""
    try:
        subprocess.run(["stat", "--file-system", path], capture_output=True, timeout=TIMEOUT_SECONDS, check=False)
    except subprocess.TimeoutExpired:
        return False
    return True


def _list_index(spec: DirectorySpec) -> list[str] | None:
    # NFS may deny root access, and a bare mount point may deny it to the user.
    for user in (spec.user, None):
        try:
            with fs.as_user(user):
                return sorted(fs.listdir(os.path.join(spec.path, spec.index)))
        except (FileNotFoundError, NotADirectoryError):
            return []
        except (OSError, fs.UnsafePath):
            continue
    return None


def _list_mount_points(table: str, path: str) -> set[str]:
    """Return the mount points at or above `path` in a file with the format of fstab(5), other than the root."""
    try:
        resolved = fs.realpath(path)
    except (OSError, fs.UnsafePath):
        resolved = path
    rows = (line.split() for line in files.strip_comments(fs.read_text_or_empty(table)))
    points = {row[1].rstrip("/") for row in rows if row[2:] and row[2] != "autofs" and row[1].startswith("/")}
    return {point for point in points if point and f"{resolved}/".startswith(f"{point}/")}
