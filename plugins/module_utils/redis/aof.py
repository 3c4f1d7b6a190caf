"""Read an AOF as the server would, and find its intact part and the span of time that this part covers.

The layout of an AOF and the conditions under which it loads are those of aofLoadManifestFromDisk() and
loadAppendOnlyFiles() in the server's src/aof.c.
"""

from __future__ import annotations

import contextlib
import enum
import itertools
import os
import re
import typing
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field, replace

from ..host import fs, sandbox
from . import data_files, flavors
from .data_files import Segment, Settings

CHECK_RDB = flavors.LOCAL.format_program_path("check-rdb")
_MANIFEST_LINE = re.compile(r'file "?([^"/]+?)"? seq \d+ type ([bhi])\b.*')
_COMMAND_NAME = re.compile(rb"[!-~]+")
_COMMAND_START = re.compile(rb"\*\d{1,9}\r\n\$\d{1,2}\r\n[A-Za-z]")
_RDB_SIGNATURES = (b"REDIS", b"VALKEY")
# An RDB file ends with this opcode and a checksum of 8 bytes.
_RDB_END = b"\xff"
_BLOCK_BYTES = 1 << 20


class _Fault(enum.Enum):
    # The file ends within a command that is valid so far.
    UNFINISHED = enum.auto()
    INVALID = enum.auto()


@dataclass(frozen=True)
class Aof:
    """The part of an AOF before its first damage. It contains no part of an unfinished transaction."""

    # The data of the last rewrite, if there was one and it is intact.
    base: list[Segment] = field(default_factory=list)
    # The commands since then, in the order of their replay.
    commands: list[Segment] = field(default_factory=list)
    # The reasons why Redis would not load the AOF.
    defects: list[str] = field(default_factory=list)
    # The writes that the segments lack, as phrases. Redis itself drops an unfinished last write, without a defect.
    lacks: list[str] = field(default_factory=list)
    # Whether the base is lost, so that the commands restore only the keys that they write.
    has_lost_base: bool = False
    # Whether later writes exist or have existed, behind damage or in a missing file.
    ends_early: bool = False
    # Whether the last write is unfinished, and whether that write is a transaction.
    is_cut: bool = False
    ends_in_transaction: bool = False
    # Whether zero bytes separate two commands. They are not in `lacks`, because after a full disk they replace nothing.
    has_gaps: bool = False

    @property
    def segments(self) -> list[Segment]:
        return self.base + self.commands


def read(settings: Settings, limit: float) -> Aof:
    """Read the AOF up to its first damage. The commands of a file above `limit` bytes are not parsed."""
    files, listed = data_files.list_files(settings)[1], read_manifest(settings)
    if not files:
        return Aof()
    base, increments = _guess_parts(settings, files)
    aof = Aof()
    last = increments[-1] if increments and files[increments[-1]].st_size else None
    if [*files] == [data_files.get_path(settings, "appendfilename")]:
        listed = base
    elif not listed or (last and last not in listed):
        name = os.path.basename(data_files.get_path(settings, "appendfilename"))
        aof = Aof(
            defects=[f"{name}.manifest is {'missing' if listed is None else 'incomplete'}"],
            lacks=["the writes since its last rewrite, because no incremental file remains"] * (not increments),
            has_lost_base=not base,
            ends_early=not increments,
        )
        listed = base + increments
    for path in listed:
        name = os.path.basename(path)
        if path in files:
            part = _read_part(settings, path, limit, path == listed[-1])
        elif ".incr." in name:
            part = Aof(defects=[f"{name} is missing"], lacks=[f"all writes from {name} on"], ends_early=True)
        else:
            part = Aof(defects=[f"{name} is missing"], has_lost_base=True)
        aof = Aof(
            base=aof.base + part.base,
            commands=aof.commands + part.commands,
            defects=aof.defects + part.defects,
            lacks=aof.lacks + part.lacks,
            has_lost_base=aof.has_lost_base or part.has_lost_base,
            ends_early=aof.ends_early or part.ends_early,
            is_cut=part.is_cut,
            ends_in_transaction=part.ends_in_transaction,
            has_gaps=aof.has_gaps or part.has_gaps,
        )
        if part.ends_early:
            break
    return aof


def read_manifest(settings: Settings) -> list[str] | None:
    """Return the paths of the AOF's parts, in the order of their replay; [] if the manifest is invalid, or None."""
    path = data_files.get_path(settings, "appenddirname", "appendfilename") + ".manifest"
    if not fs.exists(path):
        return None
    with data_files.open_file(settings, path) as file:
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


def find_rdb_end(settings: Settings, path: str, limit: float) -> int:
    """Return the offset after the RDB data that a file starts with, or 0 if that is damaged.

    Above `limit` bytes, only the last bytes are checked. A format that the installed version cannot read is no damage.
    """
    with data_files.open_file(settings, path) as file:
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


def _read_part(settings: Settings, path: str, limit: float, is_last: bool) -> Aof:
    name = os.path.basename(path)
    # Redis appends to the last file.
    with data_files.open_file(settings, path, "r+b" if is_last and ".base." not in name else "rb") as file:
        size, start = os.fstat(file.fileno()).st_size, 0
        if file.read(6).startswith(_RDB_SIGNATURES) or name.endswith(".rdb"):
            start = find_rdb_end(settings, path, limit)
            if not start:
                return Aof(defects=[f"{name} is damaged"], has_lost_base=True)
        ranges, invalid = ([(start, size)], size) if size > limit else _find_commands(file, start, size)
        # The server takes any command that runs past the end of the file for an unfinished last write.
        file.seek(invalid)
        is_unfinished = invalid >= size or _read_command(file, size) is _Fault.UNFINISHED
        is_followed = _has_command_behind(file, invalid, size)
    end = ranges[-1][1]
    segments = [Segment(path, *each) for each in ranges if each[0] < each[1]]
    aof = Aof(base=[Segment(path, 0, start)] if start else [], commands=segments, has_gaps=len(ranges) > 1)
    if aof.has_gaps:
        aof = replace(aof, defects=[f"{name} has zero bytes between its commands, as after a full disk"])
    defects = [*aof.defects, f"{name} is damaged after byte {end} of {size}"]
    if ".base." in name:
        # Without aof-use-rdb-preamble, the base consists of commands too.
        return replace(aof, base=aof.segments, commands=[]) if end == size else Aof(defects=defects, has_lost_base=True)
    if end == size:
        return aof
    if is_followed or not is_last:
        return replace(aof, defects=defects, lacks=[f"all writes from byte {end} of {name} on"], ends_early=True)
    # A server that has kept an unfinished transaction appends its later writes to it, beginning with SELECT.
    unfinished = itertools.islice(iter_commands(settings, [Segment(path, end, invalid)]), 2, None)
    if invalid == size and any(words[0].upper() == b"SELECT" for words in unfinished):
        defect = (
            f"{name} has a transaction without an end at byte {end} of {size}, and Redis drops all writes behind it"
        )
        return replace(
            aof, defects=[*aof.defects, defect], lacks=[f"all writes from byte {end} of {name} on"], ends_early=True
        )
    if is_unfinished and settings.get("aof-load-truncated") != "no":
        return replace(aof, is_cut=True, ends_in_transaction=invalid > end)
    lacks = f"the last {size - end} bytes of {name}, which contain no complete write"
    return replace(aof, defects=defects, lacks=[lacks], is_cut=True)


def _find_commands(file: typing.IO[bytes], start: int, size: int) -> tuple[list[tuple[int, int]], int]:
    """Parse up to the first invalid command. Return (the ranges with complete writes, the offset of that command).

    Zero bytes between two writes separate two ranges.
    """
    ranges: list[tuple[int, int]] = []
    position = end = file.seek(start)
    in_transaction = False
    while position < size:
        if isinstance(words := _read_command(file, size), _Fault):
            resumed = position if in_transaction else _skip_zeros(file, position)
            if resumed == position or isinstance(_read_command(file, size), _Fault):
                break
            ranges.append((start, end))
            position = start = end = file.seek(resumed)
            continue
        name = words[0].upper() if words else b""
        if name == b"EXEC" and not in_transaction and ranges:
            # The zero bytes have replaced the beginning of this transaction.
            return ranges, ranges[-1][1]
        in_transaction = name == b"MULTI" or (in_transaction and name != b"EXEC")
        position = file.tell()
        end = end if in_transaction else position
    return [*ranges, (start, end)], position


def _skip_zeros(file: typing.IO[bytes], position: int) -> int:
    """Move to the first byte from `position` on that is not zero, and return its offset."""
    file.seek(position)
    rest = b""
    while not rest and (block := file.read(1 << 16)):
        rest = block.lstrip(b"\0")
    return file.seek(-len(rest), os.SEEK_CUR)


def _has_command_behind(file: typing.IO[bytes], position: int, size: int) -> bool:
    """Whether another command begins after the invalid one at `position`."""
    for offset in range(position + 1, size, _BLOCK_BYTES):
        file.seek(offset)
        if _COMMAND_START.search(file.read(min(_BLOCK_BYTES + 32, size - offset))):
            return True
    return False


def _read_command(file: typing.IO[bytes], size: int) -> list[bytes] | _Fault:
    """Return the words of the next command, or [] for an annotation. Words above _BLOCK_BYTES are empty."""
    read_line, read_bytes, words = file.readline, file.read, []
    line = read_line(1024)
    if line[:1] != b"*" or not line[1:-2].isdigit() or line[-2:] != b"\r\n":
        return [] if line[:1] == b"#" and line[-1:] == b"\n" else _classify(line, rb"(\*\d*\r?|#[ -~]*\r?)?")
    for _index in range(int(line[1:-2])):
        line = read_line(21)
        if line[:1] != b"$" or not line[1:-2].isdigit() or line[-2:] != b"\r\n":
            return _classify(line, rb"(\$\d{0,18}\r?)?")
        if (length := int(line[1:-2])) > _BLOCK_BYTES:
            file.seek(min(file.tell() + length, size))
            length = 0
        words.append(read_bytes(length))
        if (line := read_bytes(2)) != b"\r\n":
            return _classify(line, rb"\r?")
    return words if words and _COMMAND_NAME.fullmatch(words[0]) else _Fault.INVALID


def _classify(line: bytes, beginning: bytes) -> _Fault:
    return _Fault.UNFINISHED if re.fullmatch(beginning, line) else _Fault.INVALID


def iter_commands(settings: Settings, segments: Iterable[Segment]) -> Iterator[list[bytes]]:
    """Yield the words of each command in these segments. Words above 1 MB are empty."""
    for path, start, end in segments:
        with data_files.open_file(settings, path) as file:
            file.seek(start)
            while file.tell() < end and not isinstance(words := _read_command(file, end), _Fault):
                if words:
                    yield words
