"""Read, compare and atomically write managed files."""

from __future__ import annotations

import dataclasses
import fnmatch
import grp
import hashlib
import itertools
import os
import pwd
import stat
import subprocess
import time
import typing
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from typing import Literal

from . import fs, lock
from .records import FilePath, Secret

# The header of every generated file whose format allows one.
HEADER_MARKER = "Written by Cistern"
BACKUP_SUFFIX = ".before-cistern"


@dataclass(frozen=True)
class File:
    """A managed file, or a directory if it has no content."""

    path: FilePath
    owner: str
    group: str
    # Four octal digits.
    mode: str
    content: str | None = None
    # Replaces `content`, and is masked in all output.
    secret_content: Secret | None = None
    absent: bool = False
    # Whether a change takes effect at the service's next restart, or at the next `systemctl daemon-reload`.
    needs_restart: bool = False
    needs_daemon_reload: bool = False
    unless_container: bool = False
    # With `absent`: a file without Cistern's header is the operator's, and stays.
    only_if_own: bool = False

    @property
    def text(self) -> str | None:
        return self.content if self.secret_content is None else self.secret_content

    def with_text(self, text: str) -> File:
        if self.secret_content is None:
            return dataclasses.replace(self, content=text)
        return dataclasses.replace(self, secret_content=text)


@dataclass(frozen=True)
class FileState:
    kind: Literal["file", "directory"]
    # Invalid UTF-8 is kept as surrogate escapes.
    text: str | None
    owner: str
    group: str
    mode: str
    mtime: float = 0


@dataclass(frozen=True)
class Fingerprint:
    """Allows comparing a file without its content."""

    owner: str
    group: str
    mode: str
    sha256: str


@dataclass(frozen=True)
class Diff:
    """An entry of Ansible's --diff output."""

    before_header: str
    after_header: str
    before: str
    after: str


def read_file_states(paths: Iterable[str]) -> dict[str, FileState | None]:
    return {path: read_file_state(path) for path in paths}


def read_file_state(path: str) -> FileState | None:
    """Return the state of a file or directory, or None if it is missing."""
    try:
        found = fs.stat(path)
    except FileNotFoundError:
        return None
    text = None
    if not stat.S_ISDIR(found.st_mode):
        with fs.open(path, encoding="utf-8", errors="surrogateescape", newline="") as file:
            text = file.read()
    return FileState(
        kind="directory" if text is None else "file",
        text=text,
        owner=fs.get_user_name(found.st_uid),
        group=_get_group_name(found.st_gid),
        mode=f"{found.st_mode & 0o7777:04o}",
        mtime=found.st_mtime,
    )


def is_any_modified_after(paths: Iterable[str], than: float) -> bool:
    """Return whether any file was modified after the Unix time `than`. Future timestamps are ignored."""
    mtimes = [fs.stat(path).st_mtime for path in paths if fs.exists(path)]
    return any(than < each <= time.time() for each in mtimes)


def _get_group_name(number: int) -> str:
    try:
        return grp.getgrgid(number).gr_name
    except KeyError:
        return str(number)


def list_differences(want: File, have: FileState | None) -> list[str]:
    """Return the differences between a desired and an observed file.

    Each is one of missing, present (but must be absent), content, owner, group and mode.
    """
    if want.absent:
        return ["present"] if have and (not want.only_if_own or HEADER_MARKER in (have.text or "")) else []
    if have is None:
        return ["missing"]
    found = [key for key, value in _get_attributes(want).items() if value != _get_attributes(have)[key]]
    return ["content", *found] if want.text is not None and want.text != have.text else found


def _get_attributes(file: File | FileState | Fingerprint) -> dict[str, str]:
    return {"owner": file.owner, "group": file.group, "mode": file.mode}


def _hash(text: str) -> str:
    return hashlib.sha256(text.encode(errors="surrogateescape")).hexdigest()


def compute_fingerprint(have: FileState) -> Fingerprint:
    return Fingerprint(have.owner, have.group, have.mode, _hash(have.text or ""))


def differs_from_fingerprint(want: File, have: Fingerprint | None) -> bool:
    """Like list_differences(), for a file whose content has stayed on the host."""
    if want.absent or have is None:
        return want.absent == (have is not None)
    return _get_attributes(want) != _get_attributes(have) or (want.text is not None and _hash(want.text) != have.sha256)


def strip_comments(text: str | None) -> list[str]:
    """Return the lines that are neither blank nor comments."""
    return [line for line in (text or "").splitlines() if line.strip() and not line.lstrip().startswith("#")]


def write_managed_file(want: File, modified: float | None = None) -> None:
    """Create, atomically replace or remove a file, or create a directory, as described by `want`.

    A new mtime makes Cistern restart the service that uses the file. To avoid that when only comments change, pass the
    old mtime as `modified`.
    """
    if want.absent:
        fs.unlink(want.path, missing_ok=True)
        return
    owner, mode = fs.get_owner(want.owner, want.group), int(want.mode, 8)
    if want.text is None:
        fs.makedirs(want.path)
        fs.set_attributes(want.path, owner, mode)
        return
    fs.makedirs(os.path.dirname(want.path))
    fs.write_text(want.path, want.text, mode, "surrogateescape", owner=owner, mtime=modified, durable=True)


def write_shared_file_if_changed(want: File, modified: float | None = None) -> None:
    """Write a file shared by several instances on a host, under a lock and only if it differs from the desired state.

    Rewriting an unchanged file would update its mtime, which makes it look changed.
    """
    with lock.hold_machine_lock("files"):
        if list_differences(want, read_file_state(want.path)):
            write_managed_file(want, modified)


def is_unmodified_package_conffile(path: str, text: str) -> bool:
    """Return whether `text` is the unmodified conffile that a package installed at `path`."""
    conffiles = subprocess.run(
        ["dpkg-query", "--show", "--showformat", "${Conffiles}\n"], capture_output=True, text=True, check=False
    ).stdout
    digest = hashlib.md5(text.encode(errors="surrogateescape"), usedforsecurity=False).hexdigest()
    return f" {path} {digest}" in conffiles


def is_foreign(path: str, have: FileState | None) -> bool:
    """Return whether a file has neither Cistern's header nor the content that its package installed."""
    if have is None or not have.text or HEADER_MARKER in have.text:
        return False
    return not is_unmodified_package_conffile(path, have.text)


def replaces_foreign_file(want: File, have: FileState | None) -> bool:
    """Return whether writing `want` would destroy a file that Cistern did not write.

    Files that cannot have the header, such as keys, have paths that are reserved for Cistern.
    """
    return not want.absent and HEADER_MARKER in (want.text or "") and is_foreign(want.path, have)


def choose_backup_path(path: str) -> str:
    """Return an unused path for keeping a file. In a *.d directory it ends with ~, which logrotate and APT ignore."""
    end = "~" if os.path.dirname(path).endswith(".d") else ""
    numbers = itertools.chain([""], (f"-{number}" for number in itertools.count(2)))
    return next(name for number in numbers if not fs.lexists(name := f"{path}{BACKUP_SUFFIX}{number}{end}"))


def build_file_diff(want: File, have: FileState | None, show: Callable[[str], str] = str) -> Diff:
    """Return the difference between two files. `show` must mask any secrets in the content.

    Cistern's own Python code is omitted, because its thousands of lines would hide the configuration.
    """
    if want.path.startswith("/usr/local/lib/cistern") and want.path.endswith(".py"):
        return Diff(want.path, want.path, "", "")
    before = show((have and have.text) or "")
    after = "" if want.absent else show(want.text or "")
    if have and _get_attributes(have) != _get_attributes(want) and not want.absent:
        before, after = f"{_get_attributes(have)}\n{before}", f"{_get_attributes(want)}\n{after}"
    return Diff(want.path, want.path, before, after)


# -- Check that a service user can access a path, and that a directory can be handed over to that user.


def explain_inaccessible_parent(path: str, user: str) -> str:
    """Return a phrase that names the first existing parent directory that `user` cannot traverse, or "".

    A user who does not exist yet has the permissions of "other". POSIX ACLs are ignored.
    """
    parent = os.path.dirname(os.path.abspath(path))
    for number in range(1, len(parent.split("/")) + 1):
        directory = "/".join(parent.split("/")[:number]) or "/"
        try:
            found = fs.stat(directory)
        except OSError:
            return ""
        if not fs.has_permission(found, _get_uid(user), stat.S_IXUSR):
            owner = fs.get_user_name(found.st_uid)
            return f"{user} cannot traverse {directory} (mode {stat.S_IMODE(found.st_mode):04o}, owner {owner})"
    return ""


def explain_unreadable(path: str, user: str) -> str:
    """Return a phrase that explains why `user` cannot read a file, or "" if the file is readable or missing."""
    text = explain_inaccessible_parent(path, user)
    if not text and fs.exists(path) and not fs.has_permission(found := fs.stat(path), _get_uid(user), stat.S_IRUSR):
        text = f"its mode is {stat.S_IMODE(found.st_mode):04o} and its owner is {fs.get_user_name(found.st_uid)}"
    return text


def list_foreign_files(directory: str, users: typing.Collection[str], patterns: typing.Collection[str]) -> list[str]:
    """Return the names of other software's files that a service would control if it became the directory's owner.

    The service runs as one of `users`. Files of those users, and files that match a glob pattern, are its own.
    """

    def is_own(path: str, follow: bool) -> bool:
        return fs.get_user_name(fs.stat(path, follow).st_uid) in users

    if not fs.isdir(directory) or is_own(directory, True):
        return []
    return [
        name
        for name in sorted(fs.listdir(directory))
        if not any(fnmatch.fnmatchcase(name, pattern) for pattern in ("lost+found", *patterns))
        and not is_own(os.path.join(directory, name), False)
    ]


def _get_uid(user: str) -> int:
    try:
        return int(user) if user.isdecimal() else pwd.getpwnam(user).pw_uid
    except KeyError:
        return -2  # No file has this owner.
