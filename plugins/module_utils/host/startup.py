"""Check what a server needs in order to start, so that it is never stopped without being able to return.

The run, the doctor and the reboot share this check. Each path is opened with the permissions of the server's user, so
the kernel decides, and a path from a file that the server can write reveals nothing.
"""

from __future__ import annotations

import contextlib
import errno
import os
import pwd
import re
import shutil
import stat
from collections.abc import Collection, Iterable, Iterator
from dataclasses import dataclass, field, replace
from typing import Literal

from . import files, fs, unit_paths
from .certificate import Pair
from .files import File, FileState
from .findings import Finding
from .quoting import quote_shell
from .safety import HARMLESS, Risk, Step
from .systemd import UnitState
from .unit_paths import UnitPaths, is_within

# Where systemd finds a program without a directory (systemd.service(5), "Command lines").
SEARCH_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"


@dataclass(frozen=True)
class Need:
    """A path that a server opens when it starts."""

    path: str
    # "create files in" is for a directory.
    access: Literal["read", "write", "create files in"] = "read"
    # Whether the server starts if the path is missing.
    is_optional: bool = False
    # The mode bits with which the server refuses to start.
    forbidden_mode: int = 0


@dataclass(frozen=True)
class RepairAccess(Step[object, object, object]):
    code, hazard = "FILE_REPAIR_ACCESS", HARMLESS
    user: str
    need: Need
    # Its owner, group and mode.
    file: File

    def describe(self) -> str:
        return f"allow {self.user} to {self.need.access} {self.need.path}"

    def apply(self, target: object) -> None:
        path, is_directory = self.need.path, self.need.access == "create files in"
        if not _explain_unmet(self.user, self.need):  # The repair of its directory was enough.
            return
        owner, mode = fs.get_owner(self.file.owner, self.file.group), int(self.file.mode, 8)
        if is_directory:
            fs.makedirs(path)
        elif self._may_be_planted():
            fs.rename(path, files.choose_backup_path(path))
            fs.write_text(path, "", mode, owner=owner)
            return
        fs.set_attributes(path, owner, mode)

    def _may_be_planted(self) -> bool:
        """Whether the user may have renamed a file that it cannot read to this path, in order to become its owner."""
        path = self.need.path
        is_own = fs.get_user_name(fs.stat(path, follow=False).st_uid) == self.user
        is_hidden = bool(_explain_unmet(self.user, Need(path))) and not is_own
        return is_hidden and not _explain_unmet(self.user, Need(os.path.dirname(path), "create files in"))


@dataclass(frozen=True)
class StartCheck:
    repairs: list[RepairAccess] = field(default_factory=list)
    # The problems that only the operator can fix. `values` has the path, and the unit if its settings are the cause.
    obstacles: list[Finding] = field(default_factory=list)

    def list_risks(self, host: str) -> Iterator[Risk]:
        """Yield the reasons to refuse a restart. They cannot be confirmed."""
        for each in self.obstacles:
            yield Risk(each.code, f"{each.problem}. A restart would leave {host} down.", f"{each.remedy}.")

    def list_warnings(self) -> list[Finding]:
        return [each.about("the next start would fail").as_warning() for each in self.obstacles]


def list_log_needs(path: str) -> list[Need]:
    """Return the needs of a log file, which may be "" for the journal."""
    return [Need(os.path.dirname(path), "create files in"), Need(path, "write", is_optional=True)] if path else []


def describe_key_pair(user: str, pair: Pair | None) -> list[File]:
    """Return the owner and mode with which Cistern installs a server's key and certificate."""
    return [File(pair.key, user, user, "0600"), File(pair.certificate, user, user, "0644")] if pair else []


def list_pending(wanted: Iterable[File], found: dict[str, FileState | None], renewed: Pair | None) -> list[str]:
    """Return the paths that a run is about to write: managed files that differ, and a key pair that it replaces."""
    paths = [file.path for file in wanted if files.list_differences(file, found.get(file.path))]
    return paths + ([renewed.key, renewed.certificate] if renewed else [])


def check_start(
    user: str,
    needs: Iterable[Need],
    units: dict[str, UnitState] | None = None,
    pair: Pair | None = None,
    repairable: Iterable[File] = (),
    pending: Collection[str] = (),
) -> StartCheck:
    """Return what keeps a server that runs as `user` from starting. Read-only, but switches the process's user.

    `pair` is its TLS certificate and key. `repairable` must come from the inventory, because root changes the owner of
    these paths. The paths at or below those in `pending` are skipped, because the run is about to write them.
    """
    try:
        pwd.getpwnam(user)
    except KeyError:  # The server is not installed.
        return StartCheck()
    result, wanted = StartCheck(), {file.path: file for file in repairable}
    for name in (name for name, unit in (units or {}).items() if unit.load == "masked"):
        result.obstacles.append(Finding("UNIT_MASKED", f"{name} is masked", f"Run `systemctl unmask {name}`"))
    for need in dict.fromkeys(needs):
        if is_within(need.path, pending) or not (reason := _explain_unmet(user, need)):
            continue
        if need.path in wanted and _can_repair(need):
            result.repairs.append(RepairAccess(user, need, wanted[need.path]))
        elif not any(need.path.startswith(f"{each.need.path}/") for each in result.repairs):
            attributes, remedy = advise_access(user, need)
            result.obstacles.append(
                Finding(
                    "FILE_NEEDED_AT_START",
                    f"{user} cannot {need.access} {need.path!r} ({reason}){attributes}",
                    remedy,
                    values={"path": need.path},
                )
            )
    if pair and pair.key not in pending:
        result.obstacles.extend(_check_key_pair(user, pair))
    for name, unit in (units or {}).items():
        result.obstacles.extend(_check_unit(name, unit.paths, [*pending, *(each.need.path for each in result.repairs)]))
    return result


def advise_access(user: str, need: Need) -> tuple[str, str]:
    """Return the owner and mode that keep `user` from a path, as the end of a sentence, and the remedy.

    The user may have chosen the path, and can replace its parts with links. The remedy therefore changes owners only
    below a directory of that user, and from a starting point whose parent the user cannot replace.
    """
    attributes = ""
    remedy = f"Restore that path so that {user} can {need.access} it. cistern.core.site restores Cistern's own files"
    with contextlib.suppress(OSError, ValueError, fs.UnsafePath):
        parts = fs.realpath(need.path).split("/")
        chain = ["/".join(parts[: number + 1]) or "/" for number in range(len(parts))]
        # A directory on the way may be the cause.
        last = next((each for each in chain if _is_behind_closed_directory(user, each)), None)
        chain = chain[: chain.index(last)] if last else chain
        found = fs.stat(chain[-1])
        owner, mode = fs.get_user_name(found.st_uid), stat.S_IMODE(found.st_mode)
        is_directory = stat.S_ISDIR(found.st_mode)
        attributes = f": {chain[-1]!r} has owner {owner}, mode {mode:04o}"
        tops = [each for parent, each in zip(chain, chain[1:]) if fs.stat(parent).st_uid == fs.get_owner(user)[0]]
        commands = []
        if tops and owner != user and (is_directory or found.st_nlink == 1):
            commands.append(quote_shell("chown", "-hR", f"{user}:", tops[0]))
        wanted = (mode | (0o700 if is_directory else 0o600)) & ~need.forbidden_mode
        if wanted != mode and (commands or owner == user):
            commands.append(quote_shell("runuser", "-u", user, "--", "chmod", f"{wanted:04o}", chain[-1]))
        if commands:
            remedy = f"If that is the server's own file, run `{' && '.join(commands)}` as root"
    return attributes, remedy


def _is_behind_closed_directory(user: str, path: str) -> bool:
    with fs.as_user(user):
        try:
            fs.stat(path)
        except PermissionError:
            return True
    return False


def _check_unit(name: str, paths: UnitPaths, pending: Collection[str]) -> Iterator[Finding]:
    # A new drop-in may no longer list a missing directory.
    is_changing = any(f"/{name}.d/" in path for path in pending)
    for path, setting in paths.required.items():
        if path in pending or (is_changing and setting == "ReadWritePaths"):
            continue
        with contextlib.suppress(fs.UnsafePath):  # systemd follows any link.
            if setting in unit_paths.COMMANDS:
                is_usable = bool(shutil.which(path, path=SEARCH_PATH))
            else:
                is_usable = any(map(fs.exists, fs.glob(path) if setting == "EnvironmentFile" else [path]))
            if not is_usable:
                yield Finding(
                    "UNIT_PATH_MISSING",
                    f"{setting} of {name} names {path!r}, which is missing or unusable",
                    f"Restore it, or correct the unit (see `systemctl cat {name}`) and run `systemctl daemon-reload`",
                    values={"path": path, "unit": name},
                )


def check_sandbox(
    user: str, needs: Iterable[Need], name: str, paths: UnitPaths, wanted: Iterable[File] = ()
) -> list[Finding]:
    """Return the needs that the sandbox of the unit `name` denies, after all links are resolved.

    `wanted` has the files that a run installs before the start. The ReadWritePaths of its drop-ins count already.
    """
    drop_ins = "\n".join(file.text or "" for file in wanted if f"/{name}.d/" in file.path and not file.absent)
    opened = unit_paths.split_paths(" ".join(re.findall(r"(?m)^ReadWritePaths=(.*)", drop_ins)))
    found: dict[str, Finding] = {}
    # systemd resolves the links in its settings too.
    resolved = replace(
        paths,
        writable=[_resolve(user, path.lstrip("-")) for path in (*paths.writable, *opened)],
        read_only=[_resolve(user, path) for path in paths.read_only],
        hidden=[_resolve(user, path) for path in paths.hidden],
    )
    for need in needs:
        target = _resolve(user, need.path)
        if not is_within(target, found) and (reason := _explain_denied(need, target, resolved)):
            link = "" if target == need.path else f", to which {need.path!r} leads"
            found[target] = Finding(
                "UNIT_SANDBOX_DENIES_PATH",
                f"the sandbox of {name} {reason} {target!r}{link}",
                "Replace any link with its target, and set another location in the inventory instead. To allow a path "
                f"that you trust, run `systemctl edit {name}` and set ReadWritePaths or BindPaths",
                values={"path": need.path, "unit": name},
            )
    return list(found.values())


def _resolve(user: str, path: str) -> str:
    with contextlib.suppress(ValueError, fs.UnsafePath), fs.as_user(user):
        return fs.realpath(path)
    return path


def _explain_denied(need: Need, target: str, paths: UnitPaths) -> str:
    """Return "hides", "prevents writes to" or "". The innermost of the writable and read-only directories decides."""
    if is_within(target, paths.bound) or is_within(need.path, paths.bound):
        return ""
    if (os.path.dirname(target) if need.is_optional else target) in paths.private:
        return ""
    if any(is_within(path, paths.hidden + paths.private) for path in (target, os.path.normpath(need.path))):
        return "hides"
    writable, read_only = (
        max((len(path) for path in each if is_within(target, [path])), default=0)
        for each in (paths.writable, paths.read_only)
    )
    return "prevents writes to" if need.access != "read" and read_only > writable else ""


def _explain_unmet(user: str, need: Need) -> str:
    """Return why `user` cannot use a path, or "". The path stays unchanged: a file from O_TMPFILE has no name."""
    flags = {"read": os.O_RDONLY, "write": os.O_WRONLY | os.O_APPEND, "create files in": os.O_TMPFILE | os.O_WRONLY}
    try:
        with fs.as_user(user):
            if (mode := stat.S_IMODE(fs.stat(need.path).st_mode)) & need.forbidden_mode:
                return f"the server rejects its mode {mode:04o}"
            os.close(fs.open_descriptor(need.path, flags[need.access], 0o600))
    except FileNotFoundError as error:
        return "" if need.is_optional else error.strerror or "missing"
    except OSError as error:
        # The kernel checks the permissions before it finds that a file system lacks O_TMPFILE, or is full.
        return "" if error.errno in (errno.EOPNOTSUPP, errno.ENOSPC, errno.EDQUOT) else error.strerror or "inaccessible"
    except (ValueError, fs.UnsafePath):
        return "it is not a regular file, or it leads through another user's link"
    return ""


def _can_repair(need: Need) -> bool:
    """Whether a new owner and mode can help. A link is never repaired, because the user may have chosen its target."""
    with contextlib.suppress(OSError, fs.UnsafePath):
        if fs.statvfs(need.path).f_flag & os.ST_RDONLY:
            return False
        if need.access == "create files in":
            return fs.isdir(need.path) or not fs.lexists(need.path)
        found = fs.stat(need.path, follow=False)
        return stat.S_ISREG(found.st_mode) and found.st_nlink == 1
    return False


def _check_key_pair(user: str, pair: Pair) -> Iterator[Finding]:
    import ssl  # Only TLS needs it.

    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    try:
        with fs.as_user(user):
            # A named pipe would block OpenSSL. The needs report a file that is missing or unreadable.
            if fs.isfile(pair.certificate) and fs.isfile(pair.key):
                context.load_cert_chain(pair.certificate, pair.key, password="")
    except ssl.SSLError:
        yield Finding(
            "TLS_KEY_PAIR_UNUSABLE",
            f"{pair.certificate!r} and {pair.key!r} are not a valid certificate and its key",
            "Run cistern.core.site to replace them",
            values={"path": pair.certificate},
        )
    except (OSError, fs.UnsafePath):
        return
