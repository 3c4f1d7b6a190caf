"""Check that a service user can access a path, and that a directory can be handed over to that user."""

from __future__ import annotations

import fnmatch
import os
import pwd
import stat
import typing

from . import fs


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
        return pwd.getpwnam(user).pw_uid
    except KeyError:
        return -2  # No file has this owner.
