"""Copy and truncate the append-only file (AOF) for point-in-time recovery.

Since Redis 7.0, the AOF is a directory whose manifest lists a base file and incremental files. With
aof-timestamp-enabled, redis-check-aof can truncate a copy at a given second. It truncates only the last file, so
recovery reaches back only to the last AOF rewrite.
"""

from __future__ import annotations

import contextlib
import os
import re
import subprocess
from dataclasses import dataclass

from ...host import fs
from ...host.findings import Finding
from ...redis import flavors
from ...redis.info import Info
from ..errors import BackupFailed, Damaged
from . import rdb
from .job import AofLocation

CHECK = flavors.LOCAL.format_program_path("check-aof")
DIRECTORY = "aof"
TRIES = 5
_TIME = re.compile(rb"^#TS:(\d+)\r$", re.MULTILINE)
_BLOCK = 1 << 20


@dataclass(frozen=True)
class AofCopy:
    """The first and last second that a copied AOF can reproduce, and its size. None without an AOF."""

    since: int | None = None
    until: int | None = None
    size: int | None = None


def is_up_to_date(persistence: Info) -> bool:
    """Whether the server appends each write to its AOF. After a full synchronization, it waits for a rewrite."""
    statuses = {persistence.get_text(name, "") for name in ("aof_last_write_status", "aof_last_bgrewrite_status")}
    is_rewriting = persistence.is_set("aof_rewrite_in_progress") or persistence.is_set("aof_rewrite_scheduled")
    return persistence.is_set("aof_enabled") and statuses == {"ok"} and not is_rewriting


def copy_aof(aof: AofLocation | None, directory: str, complete_until: int | None = None) -> AofCopy:
    """Copy the instance's append-only file (AOF) into a backup directory, and return its time range and size.

    The copy is repeated if the server rewrites the AOF meanwhile. `complete_until` is a Unix time up to which the AOF
    is known to have every write. With it, the range includes the idle times before the first and after the last write.
    """
    if not aof:
        return AofCopy()
    source, to = aof.directory, os.path.join(directory, DIRECTORY)
    for _try in range(TRIES):
        fs.rmtree(to, ignore_errors=True)
        fs.makedirs(to, mode=0o700)
        try:
            manifest = _read_manifest(source, aof.file)
            rdb.require_free_space(
                os.path.join(to, "x"), sum(fs.stat(os.path.join(source, name)).st_size for name in manifest)
            )
            for name in manifest:
                fs.copy(os.path.join(source, name), os.path.join(to, name))
            modified = [int(fs.stat(os.path.join(source, name)).st_mtime) for name in manifest]
            if _read_manifest(source, aof.file) == manifest:
                break
        except FileNotFoundError:  # A rewrite deleted the file.
            continue
    else:
        raise BackupFailed(
            Finding(
                "BACKUP_AOF_UNSTABLE",
                f"Redis rewrote the append-only file {source} during every attempt to copy it; raise "
                "auto-aof-rewrite-percentage",
            )
        )
    # Like the server, write the manifest last, so that every file it lists exists.
    name = f"{aof.file}.manifest"
    fs.copy(os.path.join(source, name), os.path.join(to, name))
    # The last command may be incomplete.
    _run_redis_check_aof("--fix", _list_paths_to_check(os.path.join(to, name))[-1])
    last = os.path.join(to, manifest[-1])
    since, until = _read_aof_time_range(last)
    if complete_until and (earliest := _find_earliest_time(last, since, modified)) <= complete_until:
        since, until = earliest, max(until or 0, complete_until)
    return AofCopy(since, until, sum(map(_get_file_size, _list_files(to))))


def _find_earliest_time(path: str, first_timestamp: int | None, modified: list[int]) -> int:
    """Return the first second that the AOF can reproduce. `modified` has the files' modification times; `path` is last.

    Commands precede the first timestamp if they are from the second of a rewrite, or older than aof-timestamp-enabled.
    """
    if first_timestamp is None:
        return max(modified)
    rewritten = max(modified[:-1], default=first_timestamp)
    has_undated_commands = _read_leading_timestamp(path) is None
    return min(first_timestamp, max(rewritten, first_timestamp - 1) if has_undated_commands else rewritten)


def _read_leading_timestamp(path: str) -> int | None:
    with fs.open(path, "rb") as file:
        found = _TIME.match(file.read(32))
    return int(found[1]) if found else None


def _read_manifest(directory: str, name: str) -> list[str]:
    """Return the file names in the AOF manifest, oldest first."""
    with fs.open(os.path.join(directory, f"{name}.manifest"), encoding="utf-8") as file:
        found = [re.match(r'file "?([^" /]+)"? seq', line) for line in file if line.startswith("file ")]
    if not all(found):
        raise BackupFailed(
            Finding("BACKUP_AOF_MANIFEST_INVALID", f"{file.name} names a file outside its directory; run BGREWRITEAOF")
        )
    return [match[1] for match in found if match]


def _list_files(directory: str) -> list[str]:
    return [os.path.join(directory, name) for name in fs.listdir(directory)]


def _get_file_size(path: str) -> int:
    return fs.stat(path).st_size


def _read_aof_time_range(path: str) -> tuple[int | None, int | None]:
    """Return the first and last timestamp of an AOF file, or None if it has none."""
    times: list[int] = []
    with fs.open(path, "rb") as file:
        rest = b""
        for block in iter(lambda: file.read(_BLOCK), b""):
            times = [*times[:1], *times[-1:], *map(int, _TIME.findall(rest + block))]
            rest = block[-32:]
    return (times[0], times[-1]) if times else (None, None)


def validate_aof(directory: str) -> None:
    """Raise Damaged if the backup directory contains a corrupt AOF."""
    path = _find_manifest_path(directory)
    for each in _list_paths_to_check(path) if path else ():
        if each.endswith(".rdb"):
            rdb.validate_rdb(each)
        else:
            _run_redis_check_aof(each)


def truncate_aof(directory: str, moment: float) -> str:
    """Remove the commands written after the Unix time `moment` from the backup's AOF. Return its appendfilename."""
    path = _find_manifest_path(directory)
    if not path:
        raise BackupFailed(
            Finding(
                "BACKUP_AOF_MISSING",
                "this backup has no append-only file",
                "To restore without point-in-time recovery, set redis_restore_to to a backup ID",
            )
        )
    copy, name = os.path.split(path.removesuffix(".manifest"))
    last = os.path.join(copy, _read_manifest(copy, name)[-1])
    if (_read_leading_timestamp(last) or 0) > moment:
        # redis-check-aof refuses to empty a file.
        fs.open(last, "wb").close()
    else:
        _run_redis_check_aof("--truncate-to-timestamp", str(int(moment)), _list_paths_to_check(path)[-1])
    return name


def _list_paths_to_check(manifest: str) -> list[str]:
    """Return [manifest], or the files that it lists, oldest first, if redis-check-aof cannot read the base file.

    valkey-check-aof 9.0 and 9.1 reject the RDB signature of Valkey 9 (https://github.com/valkey-io/valkey/pull/4739).
    """
    directory, name = os.path.split(manifest.removesuffix(".manifest"))
    paths = [os.path.join(directory, os.path.basename(each)) for each in _read_manifest(directory, name)]
    with contextlib.suppress(FileNotFoundError, IndexError), fs.open(paths[0], "rb") as file:
        if file.read(6) == b"VALKEY":
            return paths
    return [manifest]


def _find_manifest_path(directory: str) -> str | None:
    to = os.path.join(directory, DIRECTORY)
    names = [name for name in (fs.listdir(to) if fs.isdir(to) else ()) if name.endswith(".manifest")]
    return os.path.join(to, names[0]) if names else None


def _run_redis_check_aof(*words: str) -> None:
    done = subprocess.run([CHECK, *words], input="y\n", capture_output=True, text=True, errors="replace", check=False)
    if done.returncode:
        lines = [line for line in (done.stdout + done.stderr).splitlines() if line.strip()]
        raise Damaged(
            Finding(
                "BACKUP_AOF_CORRUPT",
                f"redis-check-aof reports a corrupt append-only file: {(lines or ['no output'])[-1]}",
                "Take a new backup. To restore without point-in-time recovery, set redis_restore_to to a backup ID",
            )
        )
