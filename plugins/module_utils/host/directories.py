"""Create directories regardless of the umask, and check that a user can access a path."""

import grp
import os
import pwd
import stat

DEFAULT_MODE = 0o755


def make_directory(path, mode=DEFAULT_MODE):
    """Create a directory with `mode` and its missing parents with 0755, ignoring the umask."""
    parent = os.path.dirname(path)
    if parent and not os.path.isdir(parent):
        make_directory(parent)
    try:
        os.mkdir(path)
    except FileExistsError:
        return
    os.chmod(path, mode)


def explain_inaccessible_parent(path, user):
    """Return a phrase that names the first existing parent directory that `user` cannot traverse, or "".

    A user who does not exist yet has the permissions of "other". POSIX ACLs are ignored.
    """
    uid, groups = _get_uid_and_groups(user)
    parent = os.path.dirname(os.path.abspath(path))
    for number in range(1, len(parent.split("/")) + 1):
        directory = "/".join(parent.split("/")[:number]) or "/"
        try:
            found = os.stat(directory)
        except OSError:
            return ""
        if not _has_permission(found, uid, groups, stat.S_IXUSR):
            owner = _get_user_name(found.st_uid)
            return f"{user} cannot traverse {directory} (mode {stat.S_IMODE(found.st_mode):04o}, owner {owner})"
    return ""


def explain_unreadable(path, user):
    """Return a phrase that explains why `user` cannot read an existing file, or ""."""
    uid, groups = _get_uid_and_groups(user)
    found = os.stat(path)
    text = explain_inaccessible_parent(path, user)
    if not text and not _has_permission(found, uid, groups, stat.S_IRUSR):
        text = f"its mode is {stat.S_IMODE(found.st_mode):04o} and its owner is {_get_user_name(found.st_uid)}"
    return text


def _has_permission(found, uid, groups, permission):
    """Return whether a user may read or traverse a file, according to the file's stat result (`found`).

    `permission` is the owner's form of the mode bit to check, such as S_IRUSR.
    """
    if uid == 0:
        return True
    if uid == found.st_uid:
        return bool(found.st_mode & permission)
    return bool(found.st_mode & (permission >> 3 if found.st_gid in groups else permission >> 6))


def _get_uid_and_groups(user):
    try:
        account = pwd.getpwnam(user)
    except KeyError:
        return None, set()
    members = {group.gr_gid for group in grp.getgrall() if user in group.gr_mem}
    return account.pw_uid, members | {account.pw_gid}


def _get_user_name(uid):
    try:
        return pwd.getpwuid(uid).pw_name
    except KeyError:
        return str(uid)
