"""Access the file system without following links that another user has planted.

All code on the hosts uses this module instead of open(), os and shutil; tests/unit/test_file_access.py enforces that.
A path is resolved one component at a time on directory descriptors, so a component cannot be replaced between the check
and its use. Functions behave like their namesakes in the standard library, and also raise UnsafePath for:

* a symbolic link that belongs to neither root nor the current user;
* a named pipe, which would block the reader;
* a file that the owner of a directory has no access to, but may have put on the path: by a hard link, or by renaming
  one of root's symbolic links in that directory.

These checks protect paths from the inventory. A path from a server's reply, or from a file that a service user can
write, may name any file directly. Access such a path within as_user().
"""

from __future__ import annotations

import builtins
import contextlib
import errno
import fnmatch
import grp
import os
import pwd
import shutil
import stat as modes
import threading
import typing
from glob import has_magic

from .errors import Refused
from .findings import Finding
from .quoting import quote_shell

# The limit of Linux; see path_resolution(7).
MAX_LINKS = 40
# Opens a link or directory itself, without reading it. The controller imports this module and may lack O_PATH.
_HANDLE = getattr(os, "O_PATH", 0) | os.O_NOFOLLOW
_OPEN_FLAGS = {
    "r": os.O_RDONLY,
    "w": os.O_WRONLY | os.O_CREAT | os.O_TRUNC,
    "a": os.O_WRONLY | os.O_CREAT | os.O_APPEND,
    "x": os.O_WRONLY | os.O_CREAT | os.O_EXCL,
}
# (user ID, group ID); -1 leaves one unchanged.
Owner = tuple[int, int]
# The effective user is common to all threads, so other threads must wait while as_user() has changed it.
_USER_LOCK = threading.RLock()
os.register_at_fork(before=_USER_LOCK.acquire, after_in_parent=_USER_LOCK.release, after_in_child=_USER_LOCK.release)


class UnsafePath(Refused, RuntimeError):
    """Another user may have redirected a path. This is not an OSError, so that it never passes for a missing file."""


class _Entry(typing.NamedTuple):
    """A name in an open directory."""

    directory: int
    name: str
    # The absolute path without links.
    path: str
    # (path, user ID) for each of root's links on the way that another user can rename.
    movable_links: list[tuple[str, int]]


@contextlib.contextmanager
def _resolve(path: str, follow: bool = True) -> typing.Iterator[_Entry]:
    """Yield the entry that `path` names, which need not exist. With `follow`, a link at its end is resolved too."""
    if not path:
        raise FileNotFoundError(errno.ENOENT, os.strerror(errno.ENOENT), path)
    pending = _split(path if os.path.isabs(path) else os.path.join(os.getcwd(), path))
    trail, movable, links = [("/", os.open("/", _HANDLE))], [], 0
    _USER_LOCK.acquire()
    try:
        while True:
            name = pending.pop(0) if pending else "."
            if name == "..":
                _leave(trail, max(1, len(trail) - 1))
                continue
            parent, directory = trail[-1]
            here = os.path.normpath(os.path.join(parent, name))
            if pending:
                with contextlib.suppress(NotADirectoryError):
                    trail.append((here, os.open(name, _HANDLE | os.O_DIRECTORY, dir_fd=directory)))
                    continue
            target = _read_link(directory, name, here) if pending or follow else None
            if target is None:
                if pending:
                    raise NotADirectoryError(errno.ENOTDIR, os.strerror(errno.ENOTDIR))
                break
            if (links := links + 1) > MAX_LINKS:
                raise OSError(errno.ELOOP, os.strerror(errno.ELOOP))
            if not _is_trusted(uid := os.fstat(directory).st_uid) and not _is_kernel_directory(parent):
                movable.append((here, uid))
            _leave(trail, 1 if os.path.isabs(target) else len(trail))
            pending[:0] = _split(target)
        yield _Entry(directory, name, here, movable)
    except OSError as error:
        if error.errno and not os.path.isabs(str(error.filename)):
            error.filename = os.fspath(path)
        raise
    finally:
        _USER_LOCK.release()
        _leave(trail, 0)


def _split(path: str) -> list[str]:
    return [name for name in os.fspath(path).split("/") if name not in ("", ".")]


def _leave(trail: list[tuple[str, int]], depth: int) -> None:
    while len(trail) > depth:
        os.close(trail.pop()[1])


def _is_trusted(uid: int) -> bool:
    return uid in (0, os.geteuid())


def _is_kernel_directory(path: str) -> bool:
    """Only the kernel makes links in /proc and /sys. In a user namespace, they belong to nobody."""
    return _split(path)[:1] in (["proc"], ["sys"])


def _read_link(directory: int, name: str, path: str) -> str | None:
    """Return the target of a trusted link, or None if the entry is missing or is not a link."""
    try:
        handle = os.open(name, _HANDLE, dir_fd=directory)
    except FileNotFoundError:
        return None
    try:
        found = os.fstat(handle)
        if not modes.S_ISLNK(found.st_mode):
            return None
        target = os.readlink("", dir_fd=handle)
    finally:
        os.close(handle)
    if not _is_trusted(found.st_uid) and not _is_kernel_directory(path):
        raise UnsafePath(
            Finding(
                "FILE_LINK_UNTRUSTED",
                f"{path!r} is a symbolic link to {target!r} that belongs to "
                f"{get_user_name(found.st_uid)}. Cistern follows only links that belong to root. "
                "If you created the link, "
                f"run `chown -h root {quote_shell(path)}`. Otherwise remove it, and treat that user as compromised",
            )
        )
    return target


def _open_entry(entry: _Entry, flags: int, mode: int = 0o666, changes: bool = False) -> int:
    """Return a descriptor for reading, or for changing the content or (with `changes`) the attributes."""
    descriptor = os.open(entry.name, flags & ~os.O_TRUNC | os.O_NOFOLLOW | os.O_NONBLOCK, mode, dir_fd=entry.directory)
    try:
        found = os.fstat(descriptor)
        if modes.S_ISFIFO(found.st_mode):
            raise UnsafePath(
                Finding("FILE_NOT_REGULAR", f"{entry.path!r} is a named pipe instead of a file", "Remove it")
            )
        _refuse_foreign_file(entry, descriptor, changes or flags & os.O_ACCMODE != os.O_RDONLY)
        if flags & os.O_TRUNC and found.st_size:
            os.ftruncate(descriptor, 0)
        os.set_blocking(descriptor, True)
    except BaseException:
        os.close(descriptor)
        raise
    return descriptor


def _refuse_foreign_file(entry: _Entry, descriptor: int, changes: bool) -> None:
    found, links = os.fstat(descriptor), entry.movable_links
    if modes.S_ISDIR(found.st_mode):
        # A new volume can be handed over.
        if not changes or not links or set(os.listdir(descriptor)) <= {"lost+found"}:
            return
    elif found.st_nlink > 1 and not _is_trusted(uid := os.fstat(entry.directory).st_uid):
        links = [*links, (entry.path, uid)]
    for link, uid in links:
        if found.st_uid != uid and (changes or not has_permission(found, uid, modes.S_IRUSR)):
            user = get_user_name(uid)
            raise UnsafePath(
                Finding(
                    "FILE_LINK_FOREIGN",
                    f"The link {link!r} is in a directory of {user}, but its target {entry.path!r} belongs to "
                    f"{get_user_name(found.st_uid)}. If that file is meant for {user}, run `chown {quote_shell(user)}: "
                    f"{quote_shell(entry.path)}`. Otherwise remove the link",
                )
            )


def get_user_name(uid: int) -> str:
    """Return a user's name, or the ID as text if it has none."""
    try:
        return pwd.getpwuid(uid).pw_name
    except KeyError:
        return str(uid)


def get_owner(user: str, group: str | None = None) -> Owner:
    """Return the IDs of a user and of a group, by default the user's own. Raises KeyError.

    A number is an ID without a name, as in a file that belongs to a container's user.
    """
    uid = int(user) if user.isdecimal() else pwd.getpwnam(user).pw_uid
    if not group:
        return uid, pwd.getpwnam(user).pw_gid
    return uid, int(group) if group.isdecimal() else grp.getgrnam(group).gr_gid


def has_permission(found: os.stat_result, uid: int, permission: int) -> bool:
    """Return whether a file's mode grants a user `permission`, given as the owner's bit. POSIX ACLs are ignored."""
    if uid in (0, found.st_uid):
        return uid == 0 or bool(found.st_mode & permission)
    try:
        account = pwd.getpwuid(uid)
        is_member = found.st_gid in os.getgrouplist(account.pw_name, account.pw_gid)
    except KeyError:
        is_member = False
    return bool(found.st_mode & (permission >> 3 if is_member else permission >> 6))


@contextlib.contextmanager
def as_user(user: str | None) -> typing.Iterator[None]:
    """Run the block with a user's permissions, so that the kernel decides which files it can access.

    Do not start programs or import modules in the block. It does nothing without a
    user, if the user does not exist yet, or if the process is not root.
    """
    try:
        account = pwd.getpwnam(user) if user else None
    except KeyError:
        account = None
    with _USER_LOCK, contextlib.ExitStack() as undo:
        if account and account.pw_uid != 0 and os.geteuid() == 0:
            undo.callback(os.setgroups, os.getgroups())
            os.initgroups(account.pw_name, account.pw_gid)
            undo.callback(os.setegid, os.getegid())
            os.setegid(account.pw_gid)
            undo.callback(os.seteuid, 0)
            os.seteuid(account.pw_uid)
        yield


def open_descriptor(path: str, flags: int, mode: int = 0o666) -> int:
    """Open a file like os.open()."""
    with _resolve(path, follow=not flags & (os.O_EXCL | os.O_NOFOLLOW)) as entry:
        return _open_entry(entry, flags, mode)


def open(path: str, mode: str = "r", *, permissions: int = 0o666, **options: typing.Any) -> typing.IO[typing.Any]:
    """Open a file like open(). `permissions` is the mode of a new file, before the umask."""
    flags = _OPEN_FLAGS[mode[0]] & ~os.O_ACCMODE | os.O_RDWR if "+" in mode else _OPEN_FLAGS[mode[0]]
    return builtins.open(path, mode, opener=lambda _path, _flags: open_descriptor(path, flags, permissions), **options)


def read_text_or_empty(path: str) -> str:
    """Return a file's content, or "" if it cannot be read."""
    try:
        with open(path, encoding="utf-8", errors="replace") as file:
            return file.read()
    except OSError:
        return ""


def stat(path: str, follow: bool = True) -> os.stat_result:
    with _resolve(path, follow) as entry:
        return os.stat(entry.name, dir_fd=entry.directory, follow_symlinks=False)


def _read_type(path: str, follow: bool = True) -> int:
    try:
        return modes.S_IFMT(stat(path, follow).st_mode)
    except (OSError, ValueError):
        return 0


def exists(path: str) -> bool:
    return bool(_read_type(path))


def lexists(path: str) -> bool:
    return bool(_read_type(path, follow=False))


def isdir(path: str) -> bool:
    return _read_type(path) == modes.S_IFDIR


def isfile(path: str) -> bool:
    return _read_type(path) == modes.S_IFREG


def islink(path: str) -> bool:
    return _read_type(path, follow=False) == modes.S_IFLNK


def realpath(path: str) -> str:
    """Return the absolute path without links. The part that is missing or inaccessible is kept as it is."""
    try:
        with _resolve(path) as entry:
            return entry.path
    except OSError:
        parent, name = os.path.split(os.path.abspath(path))
        return os.path.join(realpath(parent), name)


def listdir(path: str) -> list[str]:
    descriptor = open_descriptor(path, os.O_RDONLY | os.O_DIRECTORY)
    try:
        return os.listdir(descriptor)
    finally:
        os.close(descriptor)


def glob(pattern: str) -> list[str]:
    """Return the sorted paths that match an absolute pattern of the standard library's glob."""
    parent, name = os.path.split(pattern)
    if not has_magic(pattern):
        return [pattern] if lexists(pattern) else []
    found: list[str] = []
    for directory in glob(parent) if has_magic(parent) else [parent]:
        with contextlib.suppress(OSError, ValueError):
            names = fnmatch.filter(listdir(directory), name) if has_magic(name) else [name]
            paths = [os.path.join(directory, each) for each in names if name[:1] == "." or each[:1] != "."]
            found += paths if has_magic(name) else filter(lexists, paths)
    return sorted(found)


def matches_glob(path: str, pattern: str) -> bool:
    """Return whether a path, which need not exist, matches an absolute pattern. No wildcard matches a slash."""
    names, patterns = _split(path), _split(pattern)
    return len(names) == len(patterns) and all(map(fnmatch.fnmatchcase, names, patterns))


def measure_tree(path: str) -> int:
    """Return the bytes of all files below a directory, or 0 if it is missing. Links below it are not followed."""
    size = 0
    with contextlib.suppress(FileNotFoundError), _resolve(path) as entry:
        for _path, _directories, names, directory in os.fwalk(entry.name, dir_fd=entry.directory):
            for name in names:
                with contextlib.suppress(FileNotFoundError):
                    size += os.stat(name, dir_fd=directory, follow_symlinks=False).st_size
    return size


def statvfs(path: str) -> os.statvfs_result:
    """Return the state of the file system that contains a path, or that would contain it."""
    while not exists(path := os.path.abspath(path)):
        path = os.path.dirname(path)
    return os.statvfs(path)


def read_free_bytes(path: str) -> int:
    """Return the space that is available to unprivileged users at a path, which need not exist."""
    found = statvfs(path)
    return found.f_bavail * found.f_frsize


def set_attributes(path: str, owner: Owner | None = None, mode: int | None = None, mtime: float | None = None) -> None:
    """Set the given ones of a file's or directory's owner, mode and modification time (Unix time)."""
    with _resolve(path) as entry:
        descriptor = _open_entry(entry, os.O_RDONLY, changes=True)
    try:
        _set_attributes(descriptor, owner, mode, mtime)
    finally:
        os.close(descriptor)


def _set_attributes(descriptor: int, owner: Owner | None, mode: int | None, mtime: float | None = None) -> None:
    if owner:
        os.fchown(descriptor, *owner)
    if mode is not None:
        os.fchmod(descriptor, mode)
    if mtime is not None:
        os.utime(descriptor, (mtime, mtime))


def mkdir(path: str, mode: int = 0o755, owner: Owner | None = None) -> None:
    """Create a directory, ignoring the umask. Raises FileExistsError."""
    with _resolve(path, follow=False) as entry:
        os.mkdir(entry.name, mode, dir_fd=entry.directory)
        descriptor = os.open(entry.name, os.O_RDONLY | os.O_DIRECTORY | os.O_NOFOLLOW, dir_fd=entry.directory)
    try:
        _set_attributes(descriptor, owner, mode)
    finally:
        os.close(descriptor)


def makedirs(path: str, mode: int = 0o755, owner: Owner | None = None) -> None:
    """Create a directory if it is missing, and its missing parents with the mode 0755, ignoring the umask."""
    if not isdir(path):
        makedirs(os.path.dirname(os.path.abspath(path)))
        with contextlib.suppress(FileExistsError):
            mkdir(path, mode, owner)


def make_unique_directory(prefix: str) -> str:
    """Create a private directory whose path is `prefix` plus a random suffix, and return the path."""
    path = prefix + os.urandom(6).hex()
    mkdir(path, 0o700)
    return path


def find_memory_directory() -> str | None:
    """Return the directory for small temporary files with secrets, or None without the right to write there.

    Unlike /tmp, it is never on a disk (systemd's file-hierarchy(7)).
    """
    return "/run" if os.access("/run", os.W_OK, effective_ids=True) else None


@contextlib.contextmanager
def temporary_directory(prefix: str, parent: str | None = None) -> typing.Iterator[str]:
    """Yield a private directory in `parent` or in the directory for temporary files, and remove it afterwards."""
    import tempfile  # Most programs do not need it.

    path = make_unique_directory(os.path.join(parent or tempfile.gettempdir(), prefix))
    try:
        yield path
    finally:
        rmtree(path, ignore_errors=True)


@contextlib.contextmanager
def replacing(
    path: str, mode: int, owner: Owner | None = None, mtime: float | None = None, durable: bool = False
) -> typing.Iterator[typing.BinaryIO]:
    """Yield a binary file that atomically replaces `path`, even if that is a link, when the block succeeds.

    `durable` calls fsync before the rename. The temporary file is private and hidden, and has a random suffix so that
    globs such as *.prom do not match it.
    """
    with _resolve(path, follow=False) as entry:
        name = f".{entry.name}.{os.urandom(6).hex()}"
        descriptor = os.open(name, _OPEN_FLAGS["x"], 0o600, dir_fd=entry.directory)
        try:
            with builtins.open(descriptor, "wb") as file:
                yield file
                file.flush()
                _set_attributes(descriptor, owner, mode, mtime)
                if durable:
                    os.fsync(descriptor)
            os.rename(name, entry.name, src_dir_fd=entry.directory, dst_dir_fd=entry.directory)
        except BaseException:
            with contextlib.suppress(OSError):
                os.unlink(name, dir_fd=entry.directory)
            raise


def write_text(path: str, text: str, mode: int = 0o644, errors: str = "strict", **options: typing.Any) -> None:
    """Atomically replace a file with UTF-8 text. `options` are those of replacing()."""
    with replacing(path, mode, **options) as file:
        file.write(text.encode("utf-8", errors))


def copy(source: str, target: str, mask: int = 0o777) -> None:
    """Atomically replace `target` with a copy. It keeps the mode bits in `mask` and, if root makes it, the owner."""
    with open(source, "rb") as original:
        found = os.fstat(original.fileno())
        owner = (found.st_uid, found.st_gid) if os.geteuid() == 0 else None
        with replacing(target, found.st_mode & mask, owner) as file:
            shutil.copyfileobj(original, file)


def link(source: str, target: str) -> None:
    """Create a hard link. Raises FileExistsError."""
    with _resolve(source) as old, _resolve(target, follow=False) as new:
        os.link(old.name, new.name, src_dir_fd=old.directory, dst_dir_fd=new.directory, follow_symlinks=False)


def rename(source: str, target: str) -> None:
    """Rename a file, directory or link, replacing `target`."""
    with _resolve(source, follow=False) as old, _resolve(target, follow=False) as new:
        os.rename(old.name, new.name, src_dir_fd=old.directory, dst_dir_fd=new.directory)


def unlink(path: str, missing_ok: bool = False) -> None:
    with contextlib.suppress(*[FileNotFoundError] * missing_ok), _resolve(path, follow=False) as entry:
        os.unlink(entry.name, dir_fd=entry.directory)


def rmdir(path: str) -> None:
    with _resolve(path, follow=False) as entry:
        os.rmdir(entry.name, dir_fd=entry.directory)


def rmtree(path: str, ignore_errors: bool = False) -> None:
    """Remove a file, a link, or a directory with its content. Links are removed, never followed."""
    ignored = [OSError] if ignore_errors else []
    with contextlib.suppress(*ignored), _resolve(path, follow=False) as entry:
        if modes.S_ISDIR(os.stat(entry.name, dir_fd=entry.directory, follow_symlinks=False).st_mode):
            for _path, directories, names, directory in os.fwalk(entry.name, topdown=False, dir_fd=entry.directory):
                for name in [*names, *directories]:
                    with contextlib.suppress(*ignored):
                        _remove(directory, name)
        _remove(entry.directory, entry.name)


def _remove(directory: int, name: str) -> None:
    try:
        os.unlink(name, dir_fd=directory)
    except IsADirectoryError:
        os.rmdir(name, dir_fd=directory)
