"""Read and write an .env file and the files next to it, in a directory that the application may control."""

from __future__ import annotations

import contextlib
import os
import stat

from ..host import files, fs
from ..host.errors import Refused
from ..host.findings import Finding
from .plan import Plan
from .spec import EnvSpec, EnvState

LARGEST_FILE_BYTES = 2**20
# The extended attribute with a file's POSIX ACL; see xattr(7).
ACL = "system.posix_acl_access"


def observe(spec: EnvSpec) -> EnvState:
    """Raises Refused or OSError."""
    path = _resolve_links(spec.path)
    paths = [path, *(file.path for file in spec.files)]
    paths += [file.path for file in spec.migration_files if os.geteuid() == 0]
    for each in filter(fs.exists, paths):
        if not fs.isfile(each) or fs.stat(each).st_size > LARGEST_FILE_BYTES:
            raise Refused(Finding("FILE_NOT_REGULAR", f"{each} is not a regular file of at most 1 MB", "Move it away"))
    return EnvState(
        path=path,
        files=files.read_file_states(paths),
        copies={each: files.choose_backup_path(each) for each in paths},
        may_be_planted=_may_be_planted(path, spec.owner),
    )


def _resolve_links(path: str) -> str:
    """Return the file that root's links lead to, so that replacing it keeps the links. Raises Refused."""
    try:
        target = fs.realpath(path)
    except fs.UnsafePath as error:
        problem = f"{path} leads through a symbolic link that does not belong to root, and that could point to any file"
        remedy = (
            "If your deployment tool created the link, set app_env_path to the shared file that it points to. "
            "Otherwise remove the link, and treat its owner as compromised"
        )
        raise Refused(Finding("FILE_LINK_UNTRUSTED", problem, remedy)) from error
    if fs.islink(path) and not fs.exists(target):
        raise Refused(Finding("FILE_NOT_REGULAR", f"{path} is a link to the missing file {target}", "Create that file"))
    if fs.isfile(target):
        # The application may have renamed one of root's links. This refuses a file that it could not change itself.
        with fs.open(path, "rb" if target == os.path.normpath(path) else "rb+") as file:
            if not os.path.samestat(os.fstat(file.fileno()), fs.stat(target)):
                raise Refused(Finding("FILE_WRITE_FAILED", f"{path} changed while it was read", "Run again"))
    return target


def _may_be_planted(path: str, user: str) -> bool:
    try:
        uid, found = fs.get_owner(user)[0], fs.stat(path)
    except (KeyError, FileNotFoundError):
        return False
    directory = fs.stat(os.path.dirname(path))
    may_rename = directory.st_uid == uid or fs.has_permission(directory, uid, stat.S_IWUSR)
    return may_rename and not fs.has_permission(found, uid, stat.S_IRUSR)


def require_owner(file: files.File, check_mode: bool) -> None:
    """Raise Refused unless the user and the group of a file exist. In check mode, an earlier task may create them."""
    if check_mode:
        return
    try:
        fs.get_owner(file.owner, file.group)
    except KeyError:
        problem = f"the owner of {file.path}, {file.owner}:{file.group}, does not exist. Nothing was written"
        remedy = "Create the user and the group, or correct app_env_owner, app_env_group or app_env_migration_owner"
        raise Refused(Finding("APP_ENV_OWNER_MISSING", problem, remedy)) from None


def is_writable_without_root(file: files.File) -> bool:
    """Whether a file is meant for the current user, who can also create it. Raises OSError."""
    try:
        uid, gid = fs.get_owner(file.owner, file.group)
    except KeyError:
        return False
    directory = os.path.dirname(file.path)
    while not fs.exists(directory):
        directory = os.path.dirname(directory)
    return uid == os.geteuid() and gid in (os.getegid(), *os.getgroups()) and os.access(directory, os.W_OK)


def apply(plan: Plan, state: EnvState) -> None:
    """Raises OSError, or KeyError for an unknown user or group."""
    owners = {file.path: fs.get_owner(file.owner, file.group) for file in plan.writes}
    for path, text in plan.originals.items():
        # Only root can read the copy, which may have a password that the application must no longer know.
        fs.write_text(state.copies[path], text, 0o600, "surrogateescape", durable=True)
    for file in plan.writes:
        acl = _read_acl(file.path)
        fs.makedirs(os.path.dirname(file.path))
        with fs.replacing(file.path, int(file.mode, 8), owners[file.path], durable=True) as new:
            if acl:
                os.setxattr(new.fileno(), ACL, acl)
            new.write((file.text or "").encode(errors="surrogateescape"))


def _read_acl(path: str) -> bytes:
    """Return a file's ACL, through which the application may have access, without the permissions of other users."""
    with contextlib.suppress(OSError), fs.open(path, "rb") as file:
        acl = os.getxattr(file.fileno(), ACL)
        # Their entry is the last: a tag and the permissions of two bytes each, and an ID of four.
        return acl[:-6] + bytes(2) + acl[-4:]
    return b""
