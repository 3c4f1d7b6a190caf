"""Compare the files that Redis would load with all data files of its machine, and select the copy that loses least.

Runs, planned restarts and the doctor all use survey_files(). The layout of an AOF and the conditions under which it
loads are those of aofLoadManifestFromDisk() and loadAppendOnlyFiles() in the server's src/aof.c.
"""

from __future__ import annotations

import contextlib
import math
import os
import re
import stat
import typing
from dataclasses import dataclass, field, replace

from ..host import fs, logs, sandbox
from ..host.findings import Finding
from ..host.formatting import format_size
from ..host.quoting import quote_shell
from . import data_files, flavors, runtime
from .connection import Client, parse_pairs
from .data_files import LOAD_LIMIT_BYTES, DataFiles, Segment, Settings
from .info import Info

CHECK_RDB = flavors.LOCAL.format_program_path("check-rdb")
FSTAB, MOUNTS = "/etc/fstab", "/proc/self/mounts"
LOG_BYTES = 32 << 10
# Files that change within this time were handled together, as by `chown -R`.
COPY_SECONDS = 1
# Log messages after which the files may not load. After a short write, Redis 7.0 to 8.0 leave zero bytes in the AOF.
_SUSPICIOUS = re.compile(
    "reading the append only file|writing to the AOF|AOF write error|Short read or OOM|Internal error in RDB reading"
    "|Wrong RDB checksum|Wrong signature"
)
_SOUND = re.compile("eady to accept connections|AOF rewrite finished successfully")
_MANIFEST_LINE = re.compile(r'file "?([^"/]+?)"? seq \d+ type ([bhi])\b.*')
_LENGTH = re.compile(rb"(\d{1,18})\r\n")
_RDB_SIGNATURES = (b"REDIS", b"VALKEY")
# An RDB file ends with this opcode and a checksum of 8 bytes.
_RDB_END = b"\xff"


@dataclass(frozen=True)
class Survey:
    """The result of survey_files(). Without a `problem`, a plain start loads the newest intact copy."""

    problem: Finding | None = None
    # What the selected copy lacks, as a sentence, or "" if it lacks nothing. A loss needs a confirmation.
    loss: str = ""
    # The other choice, as a sentence.
    alternative: str = ""
    # Whether only the operator can make the files usable.
    is_blocked: bool = False
    # Whether it is unknown which copy is better. A start then uses the AOF, and keeps a copy of all files.
    is_ambiguous: bool = False
    # The repair: the files to move aside, and the content of the AOF that replaces them.
    unusable: list[str] = field(default_factory=list)
    segments: list[Segment] = field(default_factory=list)
    # What the server loads after the repair, or None if the repair leaves that unchanged.
    data: DataFiles | None = None


@dataclass(frozen=True)
class _Aof:
    # The readable commands in the order of their replay, after the RDB data that they may start with.
    segments: list[Segment] = field(default_factory=list)
    # The reasons why Redis would not load all of them.
    defects: list[str] = field(default_factory=list)
    # Whether the segments are known to lack writes.
    is_partial: bool = False
    # Whether it ends within a command, and whether any command follows the base file.
    is_cut: bool = False
    has_commands: bool = False


def survey_files(settings: Settings, log: str = "") -> Survey:
    """Survey the data files of a stopped server. `log` is the end of its log.

    Call check_mount() first. Files above LOAD_LIMIT_BYTES are read completely only if the log suggests damage.
    """
    try:
        found = _compare_copies(select_format(settings), is_thorough=is_suspicious(log))
        cluster_config = _find_damaged_cluster_config(settings)
    except PermissionError as error:
        problem = f"the user {flavors.USER} cannot use {error.filename}"
        remedy = f"If that is the server's own file, make {flavors.USER} its owner again"
        return Survey(
            Finding("REDIS_DATA_INACCESSIBLE", problem, remedy, values={"path": error.filename}), is_blocked=True
        )
    if cluster_config:
        problem = f"{cluster_config} is incomplete, so the node has lost its ID and must join the cluster again"
        damage = found.problem or Finding("REDIS_DATA_CORRUPT", problem)
        return replace(found, problem=damage, unusable=[*found.unusable, cluster_config])
    if not found.problem and (selected := select_format(settings)).get("appendonly") != settings.get("appendonly"):
        path = data_files.get_path(settings, "appenddirname" if _uses_aof(selected) else "dbfilename")
        problem = f"the data is in {path}, which Redis ignores with appendonly {settings.get('appendonly')}"
        return Survey(Finding("REDIS_DATA_IGNORED", problem))
    return found


def check_mount(directory: str, was_used: bool) -> Survey | None:
    """Detect a data directory whose volume is not mounted: by /etc/fstab, or else by an empty mount point.

    `was_used` is whether Cistern has prepared the directory before.
    """
    mounted = _list_mount_points(MOUNTS)
    parents = [directory := directory.rstrip("/") or "/"]
    while parents[-1] != (parent := os.path.dirname(parents[-1])):
        parents.append(parent)
    for path in parents:
        if path in _list_mount_points(FSTAB) and fs.realpath(path) not in mounted and path != "/":
            problem = f"{directory} belongs on the volume {path} of {FSTAB}, which is not mounted"
            remedy = f"Run `mount {quote_shell(path)}`. If the volume is gone, remove its line from {FSTAB}"
            return Survey(Finding("REDIS_VOLUME_MISSING", problem, remedy, values={"mount": path}), is_blocked=True)
    nearest = next(filter(fs.exists, parents))
    is_bare = fs.get_user_name(fs.stat(nearest).st_uid) not in (flavors.USER, *flavors.FLAVORS) and not fs.listdir(
        nearest
    )
    if was_used and is_bare and fs.realpath(nearest) not in mounted:
        problem = (
            f"the server has used {directory}, but {nearest} is now empty, like the mount point of a missing volume"
        )
        return Survey(
            Finding("REDIS_VOLUME_MISSING", problem), "It would start empty.", "Mount the volume.", is_ambiguous=True
        )
    return None


def _list_mount_points(path: str) -> set[str]:
    """Parse a file in the format of fstab(5)."""
    rows = (line.partition("#")[0].split() for line in fs.read_text_or_empty(path).splitlines())
    return {row[1].replace("\\040", " ").rstrip("/") for row in rows if len(row) > 1}


def select_format(settings: Settings) -> dict[str, str]:
    """Return the settings with the value of appendonly that loads the newer files.

    redis.conf can be wrong after CONFIG SET or a manual edit.
    """
    rdb, aof = map(_get_last_write, data_files.list_files(settings))
    with_aof = {**settings, "appendonly": "yes"}
    if aof > rdb and (settings == with_aof or data_files.inspect_rdb_and_aof_files(with_aof, count_keys=True).has_data):
        return with_aof
    return {**settings, "appendonly": "no"} if rdb and not aof else {**settings}


def read_log(path: str) -> str:
    return logs.read_file_tail(path, LOG_BYTES, flavors.USER) if path else ""


def is_suspicious(log: str) -> bool:
    """Whether a log reports a failed write or load since the last successful start or AOF rewrite."""
    return bool(_SUSPICIOUS.search(_SOUND.split(log)[-1]))


def _uses_aof(settings: Settings) -> bool:
    return settings.get("appendonly") == "yes"


def _get_last_write(files: dict[str, os.stat_result]) -> float:
    return max((found.st_mtime for found in files.values()), default=0)


def _get_last_change(files: dict[str, os.stat_result]) -> float:
    return max((found.st_ctime for found in files.values()), default=0)


def _compare_copies(settings: Settings, is_thorough: bool) -> Survey:
    rdb_files, aof_files = data_files.list_files(settings)
    dump = data_files.get_path(settings, "dbfilename")
    limit = math.inf if is_thorough else LOAD_LIMIT_BYTES
    if not _uses_aof(settings) and (not rdb_files or _find_rdb_end(settings, dump, limit)):
        # Redis parses the manifest even with appendonly off.
        if _read_manifest(settings) != []:
            return Survey()
        return Survey(Finding("REDIS_DATA_CORRUPT", "the manifest of an unused AOF is invalid"), unusable=[*aof_files])
    aof = _read_aof(settings, limit) if aof_files else _Aof()
    is_sound = _uses_aof(settings) and not aof.defects
    has_snapshot = bool(rdb_files) and _uses_aof(settings) and bool(_find_rdb_end(settings, dump, limit))
    if is_sound and not has_snapshot:
        return Survey()
    snapshot = data_files.inspect_rdb_and_aof_files({**settings, "appendonly": "no"}, has_snapshot)
    replayed = data_files.inspect_segments(settings, aof.segments)
    is_later = _get_last_write(rdb_files) >= _get_last_write(aof_files)
    # `cp -p` and rsync keep the modification time of a snapshot that the operator copies in, but not its change time.
    is_copied_in = _get_last_change(rdb_files) > _get_last_change(aof_files) + COPY_SECONDS
    disagrees = has_snapshot and _contradicts(snapshot, replayed, aof, is_later or is_copied_in)
    if is_sound:
        # An older snapshot with more keys is normal after deletions, but the next save would replace it.
        is_larger = replayed.exact and _count(snapshot) > _count(replayed)
        return _describe_disagreement(settings, snapshot, replayed) if disagrees else Survey(is_ambiguous=is_larger)
    defects = aof.defects if _uses_aof(settings) else [f"{dump} is damaged"]
    found = Survey(
        Finding("REDIS_DATA_CORRUPT", f"Redis cannot load all of its data: {'; '.join(defects)}"),
        alternative="To use other files, put them in place and rerun. See docs/recovery/redis-data-files.md.",
        unusable=[*aof_files, *([] if has_snapshot else rdb_files)],
        segments=aof.segments,
        data=replayed,
    )
    if _uses_aof(settings) and not aof.is_partial and not disagrees:
        return found
    amounts = f"the readable part of the AOF has {data_files.describe_data_size(replayed)}"
    if has_snapshot and (is_later or _count(snapshot) > _count(replayed) or not replayed.exact):
        lag = int(_get_last_write(aof_files) - _get_last_write(rdb_files))
        loss = f"It lacks the writes of the last {lag} s, if any" if lag > 0 else "It is newer than the remaining AOF"
        loss = f"The best copy is {dump}, with {data_files.describe_data_size(snapshot)}; {amounts}. {loss}."
        segments = [Segment(dump, 0, rdb_files[dump].st_size)]
        return replace(found, loss=loss, segments=segments, data=replace(snapshot, loads="aof", replication_id=None))
    if not aof.segments:
        return replace(found, loss="No intact copy remains, so the server would start empty.")
    skipped = sum(each.st_size for path, each in aof_files.items() if not path.endswith(".manifest")) - replayed.bytes
    others = f", and {dump} has {data_files.describe_data_size(snapshot)}" if has_snapshot else ""
    lacks = f"It lacks {format_size(max(0, skipped))} of the remaining files, and any missing file"
    return replace(found, loss=f"The best copy is the AOF: {amounts}{others}. {lacks}.")


def _count(data: DataFiles) -> int:
    return data.keys + data.expired


def _contradicts(snapshot: DataFiles, replayed: DataFiles, aof: _Aof, is_later: bool) -> bool:
    """Whether a snapshot has data that the AOF should have too. An older one may simply have keys that were deleted."""
    if not (snapshot.has_data and replayed.exact):
        return False
    if not snapshot.exact:
        return snapshot.keys > 2 * _count(replayed) and (is_later or not aof.has_commands)
    if is_later:
        return _count(snapshot) != _count(replayed)
    is_after_base = snapshot.age_seconds <= replayed.age_seconds or not replayed.has_data
    return _count(snapshot) > _count(replayed) and is_after_base and (aof.is_cut or not aof.has_commands)


def _describe_disagreement(settings: Settings, snapshot: DataFiles, replayed: DataFiles) -> Survey:
    dump, (_rdb, aof) = data_files.get_path(settings, "dbfilename"), data_files.list_files(settings)
    single = data_files.get_path(settings, "appendfilename")
    entry = single if single in aof else data_files.get_path(settings, "appenddirname")
    move = quote_shell("runuser", "-u", flavors.USER, "--", "mv", "--backup=numbered", "-T", entry, f"{entry}.unused")
    problem = (
        f"{dump} has {data_files.describe_data_size(snapshot)}, but Redis would load only the AOF, which has "
        f"{data_files.describe_data_size(replayed)}"
    )
    return Survey(
        Finding("REDIS_DATA_IGNORED", problem, values={"move": move}),
        loss="Starting with the AOF gives up the snapshot's data.",
        alternative=f"To load the snapshot instead, run `{move}` and rerun.",
        is_ambiguous=True,
    )


# -- The files


def _open(settings: Settings, path: str, mode: str = "rb") -> typing.IO[bytes]:
    with fs.as_user(data_files.get_data_user(settings)):
        try:
            return fs.open(path, mode)
        except (PermissionError, fs.UnsafePath) as error:
            raise PermissionError(None, str(error), path) from error


def _find_rdb_end(settings: Settings, path: str, limit: float) -> int:
    """Return the offset after the RDB data that a file starts with, or 0 if that is damaged.

    Above `limit` bytes, only the last bytes are checked. A format that the installed version cannot read is no damage.
    """
    with _open(settings, path) as file:
        size = os.fstat(file.fileno()).st_size
        if size < 18 or not file.read(6).startswith(_RDB_SIGNATURES):
            return 0
        file.seek(-9, os.SEEK_END)
        if size > limit:
            return size if file.read(1) == _RDB_END or not path.endswith(".rdb") else 0
    with contextlib.suppress(sandbox.Unavailable):
        done = sandbox.run([CHECK_RDB, path], data_files.get_data_user(settings), limits=sandbox.Limits(seconds=0))
        if "RDB ERROR DETECTED" in done.stdout and "handle RDB format version" not in done.stdout:
            return 0
        if ends := re.findall(
            r"\[offset (\d+)\] (?:Checksum OK|RDB file was saved with checksum disabled)", done.stdout
        ):
            return int(ends[-1])
    return size


def _read_manifest(settings: Settings) -> list[str] | None:
    """Return the paths of the AOF's parts, in the order of their replay; [] if the manifest is invalid, or None."""
    path = data_files.get_path(settings, "appenddirname", "appendfilename") + ".manifest"
    if not fs.exists(path):
        return None
    with _open(settings, path) as file:
        *lines, rest = file.read(1 << 20).decode(errors="replace").split("\n")
    rows = [_MANIFEST_LINE.fullmatch(line) for line in lines if not line.startswith("#")]
    if rest or not all(rows):
        return []
    return [os.path.join(os.path.dirname(path), row[1]) for kind in "bi" for row in rows if row and row[2] == kind]


def _guess_parts(settings: Settings, files: dict[str, os.stat_result]) -> tuple[list[str], list[str]]:
    """Return (the newest base file, if any; the incremental files in their order), judging by the names."""

    def select(pattern: str) -> list[str]:
        name = re.escape(os.path.basename(data_files.get_path(settings, "appendfilename")))
        found = {path: match for path in files if (match := re.fullmatch(name + pattern, os.path.basename(path)))}
        return sorted(found, key=lambda path: int(found[path][1] or 0))

    # Redis adopts a single-file AOF as the base file, under its own name.
    bases, increments = select(r"(?:\.(\d+)\.base\.(?:rdb|aof))?"), select(r"\.(\d+)\.incr\.aof")
    # Until they are deleted, the files from before a rewrite lie beside the new ones. Only the last increment is new.
    return bases[-1:], increments[-1:] if len(bases) > 1 else increments


def _read_aof(settings: Settings, limit: float) -> _Aof:
    """Read the AOF up to its first damage. The commands of a file above `limit` bytes are not parsed."""
    files, listed = data_files.list_files(settings)[1], _read_manifest(settings)
    base, increments = _guess_parts(settings, files)
    is_single = [*files] == [data_files.get_path(settings, "appendfilename")]
    aof = _Aof()
    last = increments[-1] if increments and files[increments[-1]].st_size else None
    if is_single:
        listed = base
    elif not listed or (last and last not in listed):
        name = os.path.basename(data_files.get_path(settings, "appendfilename"))
        state = "missing" if listed is None else "incomplete"
        aof = _Aof(defects=[f"{name}.manifest is {state}"], is_partial=not base or not increments)
        listed = base + increments
    for path in listed:
        is_base = ".incr." not in os.path.basename(path)
        part = _read_part(settings, path, limit, path == listed[-1]) if path in files else None
        part = part or _Aof(defects=[f"{os.path.basename(path)} is missing"], is_partial=True)
        aof = _Aof(
            segments=aof.segments + part.segments,
            defects=aof.defects + part.defects,
            is_partial=aof.is_partial or part.is_partial,
            is_cut=part.is_cut,
            has_commands=aof.has_commands or (part.has_commands and (is_single or not is_base)),
        )
        # Without the base file, the commands still restore the keys that they have written.
        if part.is_partial and (part.segments or not is_base):
            break
    return aof


def _read_part(settings: Settings, path: str, limit: float, is_last: bool) -> _Aof:
    name = os.path.basename(path)
    # Redis appends to the last file.
    with _open(settings, path, "r+b" if is_last and ".base." not in name else "rb") as file:
        size, start = os.fstat(file.fileno()).st_size, 0
        if file.read(6).startswith(_RDB_SIGNATURES) or name.endswith(".rdb"):
            start = _find_rdb_end(settings, path, limit)
            if not start:
                return _Aof(defects=[f"{name} is damaged"], is_partial=True)
        ranges, end = ([(0, size)], size) if size > limit else _find_commands(file, start, size)
        is_cut = file.tell() >= size > end
    aof = _Aof([Segment(path, *each) for each in ranges if each[0] < each[1]], is_cut=is_cut, has_commands=size > start)
    if len(ranges) > 1:
        aof = replace(aof, defects=[f"{name} has zero bytes between its commands, as after a full disk"])
    if end < size and not (is_cut and is_last and settings.get("aof-load-truncated") != "no"):
        return replace(aof, defects=[*aof.defects, f"{name} is damaged after byte {end} of {size}"], is_partial=True)
    return aof


def _find_commands(file: typing.IO[bytes], position: int, size: int) -> tuple[list[tuple[int, int]], int]:
    """Parse from `position` up to the first invalid command. Return (the valid ranges of the file, where they end).

    Zero bytes between two commands separate two ranges.
    """
    ranges, start = [], 0
    file.seek(position)
    while position < size:
        first = file.read(1)
        if first == b"\0":
            ranges.append((start, position))
            while (block := file.read(1 << 16)) and not (rest := block.lstrip(b"\0")):
                pass
            start = file.seek(-len(rest) if block else 0, os.SEEK_CUR)
        elif not (file.readline(1024).endswith(b"\n") if first == b"#" else first == b"*" and _skip_arguments(file)):
            break
        position = file.tell()
    return [*ranges, (start, position)], position


def _skip_arguments(file: typing.IO[bytes]) -> bool:
    """Read a RESP array of bulk strings, after its first byte. Return whether it is complete."""
    if not (count := _LENGTH.fullmatch(file.readline(20))):
        return False
    for _index in range(int(count[1])):
        line = file.readline(21)
        if line[:1] != b"$" or not (length := _LENGTH.fullmatch(line, 1)):
            return False
        file.seek(min(int(length[1]), 1 << 40), os.SEEK_CUR)
        if file.read(2) != b"\r\n":
            return False
    return True


def _find_damaged_cluster_config(settings: Settings) -> str:
    """Return the path of a nodes.conf that is incomplete, or "". Redis takes an empty one for a missing one."""
    path = os.path.join(data_files.get_path(settings), settings.get("cluster-config-file") or "nodes.conf")
    if settings.get("cluster-enabled") != "yes" or not fs.exists(path):
        return ""
    with _open(settings, path, "r+b") as file:
        text = file.read(1 << 24)
    # clusterSaveConfig() in src/cluster.c writes the line `vars` last.
    is_complete = b"myself" in text and re.search(rb"\nvars currentEpoch \d+ lastVoteEpoch \d+\s*$", text)
    return path if text and not is_complete else ""


def repair(settings: Settings, survey: Survey) -> str:
    """Apply the repair of a survey to a stopped server. Return the directory that keeps all previous files."""
    with data_files.create_safety_copy_directory(settings, "corrupt") as kept:
        pass  # A failure must not remove the directory once it has files.
    single, dump = (data_files.get_path(settings, name) for name in ("appendfilename", "dbfilename"))

    def locate(path: str) -> str:
        target = os.path.join(kept, os.path.relpath(path, data_files.get_path(settings)).replace("../", ""))
        fs.makedirs(os.path.dirname(target), 0o700)
        return target

    with fs.as_user(flavors.USER):
        # Redis replaces these files and never modifies them, so a link is a copy.
        linked = [path for path in (dump, single) if survey.segments and fs.isfile(path)]
        for path in linked:
            (fs.link if fs.stat(path).st_uid == os.geteuid() else fs.copy)(path, locate(path))
        if survey.segments:
            # Redis adopts this file as soon as the manifest is gone, so an interruption leaves one complete AOF.
            with fs.replacing(single, stat.S_IRUSR | stat.S_IWUSR | stat.S_IRGRP, durable=True) as file:
                data_files.copy_segments(survey.segments, file, flavors.USER)
        for path in sorted(survey.unusable, key=lambda each: not each.endswith(".manifest")):
            if path not in linked:
                fs.rename(path, locate(path))
            elif path != single:
                fs.unlink(path)
    return kept


# -- A running server


def has_settled_aof(info: Info) -> bool:
    """Whether a server has an AOF that it is not about to replace."""
    return info.is_set("aof_enabled") and not any(
        map(info.is_set, ("aof_rewrite_in_progress", "aof_rewrite_scheduled"))
    )


def check_running_aof(settings: Settings, limit: float) -> Finding | None:
    """Return why a server that has_settled_aof() could not load it. Files above `limit` bytes get a quick check."""
    # Other checks report a file that the server cannot use. A rewrite that has just finished has replaced the files.
    with contextlib.suppress(OSError, fs.UnsafePath):
        files = data_files.list_files(settings)[1]
        # Parsing so many commands would take longer than a rewrite.
        if limit == math.inf and sum(files[path].st_size for path in files if path.endswith(".aof")) > LOAD_LIMIT_BYTES:
            return Finding("REDIS_AOF_DAMAGED", "the AOF may be damaged, and has too many commands to check")
        defects = _read_aof(settings, limit).defects if files else ["its files are missing"]
        if defects and files.keys() == data_files.list_files(settings)[1].keys():
            return Finding("REDIS_AOF_DAMAGED", f"the next start could not load the AOF: {'; '.join(defects)}")
    return None


def ensure_loadable_files(client: Client) -> None:
    """Before a planned stop, write a new nodes.conf, and a new AOF unless it would load. Raises RuntimeError."""
    if client.info("cluster").is_set("cluster_enabled"):
        client.execute_command("CLUSTER", "SAVECONFIG")
    names = (*data_files.DEFAULTS, "appendonly")
    settings = {
        name: value
        for each in names
        for name, value in parse_pairs(client.execute_command("CONFIG", "GET", each)).items()
    }
    if _uses_aof(settings):
        runtime.wait_for_aof_rewrite_before_stop(client)
        info = client.info("persistence")
        parts = (each for path, each in data_files.list_files(settings)[1].items() if not path.endswith(".manifest"))
        is_short = sum(each.st_size for each in parts) < info.get_int("aof_current_size")
        if has_settled_aof(info) and (is_short or check_running_aof(settings, math.inf)):
            runtime.rewrite_aof(client)
