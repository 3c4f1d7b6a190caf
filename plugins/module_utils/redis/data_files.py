"""Inspect the RDB and AOF files that a Redis instance would load, and copy them before risky changes.

`settings` is always {directive: value} as CONFIG GET reports it; missing directives have their default values.
The server can choose those paths, so files are read and written only with its permissions.
"""

from __future__ import annotations

import contextlib
import dataclasses
import glob
import os
import time
import typing
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field

from ..host import files, fs, sandbox
from ..host.findings import Finding, Severity
from ..host.formatting import format_size
from ..host.quoting import quote_shell
from . import flavors, modules, temporary_server
from .client import Client
from .info import Info

Settings = Mapping[str, str]

DEFAULTS = {
    "dir": "/var/lib/redis",
    "dbfilename": "dump.rdb",
    "appendfilename": "appendonly.aof",
    "appenddirname": "appendonlydir",
}
# Files up to this size are loaded to count their keys. It is the default of auto-aof-rewrite-min-size, so a larger AOF
# normally has an RDB header with a usable estimate.
LOAD_LIMIT_BYTES = 64 << 20
LOAD_TIMEOUT_SECONDS = 60
COPY_PREFIX = "cistern-kept-"
# Opcodes and string encodings from src/rdb.h.
_FUNCTION, _MODULE_STATE, _AUX, _RESIZE_DB, _SELECT_DB, _EOF = 245, 247, 250, 251, 254, 255
_MODULE_INTEGERS, _MODULE_FLOAT_WIDTHS, _MODULE_STRING = (1, 2), {3: 4, 4: 8}, 5
_INTEGER_WIDTHS, _LZF = {0: 1, 1: 2, 2: 4}, 3


@dataclass(frozen=True)
class DataFiles:
    """A summary of an instance's RDB and AOF files: sizes, key count and replication position.

    Except for `files`, `persistent` and `free_bytes`, the fields describe the files that the server would load.
    """

    # {path: size in bytes} of all RDB and AOF files
    files: dict[str, int] = field(default_factory=dict)
    # "" if the server would start empty
    loads: typing.Literal["rdb", "aof", ""] = ""
    bytes: int = 0
    # whether save points or the AOF are enabled
    persistent: bool = True
    # False only if the files are known to contain no keys
    has_data: bool = False
    # Unless `exact`, `keys` and `databases` cover only the first database in the RDB header.
    exact: bool = True
    keys: int = 0
    databases: list[int] = field(default_factory=list)
    # keys in the files that have expired; not included in an exact count
    expired: int = 0
    memory_bytes: int = 0
    # Only the RDB file of a server that has replicated contains these.
    replication_id: str | None = None
    offset: int = 0
    age_seconds: int = 0
    free_bytes: int = 0


class Segment(typing.NamedTuple):
    """The bytes of a file from `start` up to `end`."""

    path: str
    start: int
    end: int


@dataclass(frozen=True)
class RdbHeader:
    """The readable part of the beginning of an RDB file. `keys` and `databases` cover only the first database."""

    # Unix time
    created: int = 0
    memory_bytes: int = 0
    replication_id: str = ""
    offset: int = 0
    is_empty: bool = False
    keys: int = 0
    databases: list[int] = field(default_factory=list)


def inspect_rdb_and_aof_files(settings: Settings, count_keys: bool = False) -> DataFiles:
    """Return the sizes, key count and replication position of an instance's RDB and AOF files.

    Only one file header is read.

    With `count_keys`, which is meant for stopped servers, a temporary server also loads a copy of small files.
    """
    rdb, aof = list_files(settings)
    is_aof = settings.get("appendonly") == "yes"
    loaded = aof if is_aof else rdb
    parts = {path: stat for path, stat in loaded.items() if stat.st_size and not path.endswith(".manifest")}
    first = min(parts, key=lambda path: ".base." not in os.path.basename(path), default="")
    with fs.as_user(get_data_user(settings)):
        header = _read_rdb_header(first) if first else RdbHeader()
    position = RdbHeader() if is_aof else header
    written = int(position.created or max((stat.st_mtime for stat in parts.values()), default=time.time()))
    is_empty = not parts or (len(parts) == 1 and header.is_empty)
    found = DataFiles(
        files={path: stat.st_size for path, stat in (rdb | aof).items()},
        loads=("aof" if is_aof else "rdb") if loaded else "",
        bytes=sum(stat.st_size for stat in parts.values()),
        persistent=is_persistent(settings),
        has_data=not is_empty,
        exact=is_empty,
        keys=header.keys,
        databases=header.databases,
        memory_bytes=header.memory_bytes,
        replication_id=position.replication_id or None,
        offset=position.offset,
        age_seconds=int(time.time()) - written,
        free_bytes=fs.read_free_bytes(get_path(settings)),
    )
    can_load = count_keys and not is_empty and found.bytes <= LOAD_LIMIT_BYTES
    if not can_load or not (info := _load_in_temporary_server(settings, loaded)):
        return found
    return _add_key_count(found, info, position.keys)


def inspect_segments(settings: Settings, segments: Sequence[Segment]) -> DataFiles:
    """Like inspect_rdb_and_aof_files() with `count_keys`, for an AOF with this content."""
    if not segments:
        return DataFiles(free_bytes=fs.read_free_bytes(get_path(settings)))
    header = read_header(settings, segments[0].path)
    found = DataFiles(
        loads="aof",
        bytes=sum(each.end - each.start for each in segments),
        has_data=True,
        exact=False,
        keys=header.keys,
        databases=header.databases,
        memory_bytes=header.memory_bytes,
        free_bytes=fs.read_free_bytes(get_path(settings)),
    )
    is_small = found.bytes <= LOAD_LIMIT_BYTES
    info = _load_in_temporary_server({**settings, "appendonly": "yes"}, (), segments) if is_small else None
    return _add_key_count(found, info, 0) if info else found


def copy_segments(segments: Iterable[Segment], target: typing.IO[bytes], user: str) -> None:
    """Write the segments of files that `user` may read to an open file."""
    for path, start, end in segments:
        with fs.as_user(user):
            source = fs.open(path, "rb")
        with source:
            source.seek(start)
            while block := source.read(min(1 << 20, end - source.tell())):
                target.write(block)


def _add_key_count(found: DataFiles, info: Info, keys_in_header: int) -> DataFiles:
    skipped = info.get_int("rdb_last_load_keys_expired", max(0, keys_in_header - info.keys))
    return dataclasses.replace(
        found,
        exact=True,
        has_data=bool(info.keyspace),
        keys=info.keys,
        databases=list(info.keyspace),
        expired=skipped + info.get_int("expired_keys"),
        memory_bytes=info.get_int("used_memory") - info.get_int("used_memory_startup", 0),
    )


def get_data_user(settings: Settings) -> str:
    """Return the service user that may read the data files. Another flavor's files belong to that flavor's user."""
    directory = get_path(settings)
    owner = fs.get_user_name(fs.stat(directory).st_uid) if fs.exists(directory) else ""
    return owner if owner in flavors.FLAVORS else flavors.USER


def count_databases(settings: Settings) -> int:
    """A cluster node ignores `databases`. Only Valkey 9 and later have cluster-databases."""
    is_cluster = settings.get("cluster-enabled") == "yes"
    return int(settings.get("cluster-databases", 1) if is_cluster else settings["databases"])


def is_persistent(settings: Settings) -> bool:
    return settings.get("appendonly") == "yes" or settings.get("save") != ""


def get_path(settings: Settings, *directives: str) -> str:
    """Return the path of the Redis data directory, or of a file in it.

    For example, get_path(settings, "dbfilename") returns the path of the RDB file.
    """
    return os.path.join(*(settings.get(name) or DEFAULTS[name] for name in ("dir", *directives)))


def list_files(settings: Settings) -> tuple[dict[str, os.stat_result], dict[str, os.stat_result]]:
    """Return an instance's existing RDB files and AOF files, as two dictionaries of {path: stat result}.

    Redis 7 still loads a single-file AOF if there is no manifest.
    """
    parts = fs.glob(glob.escape(get_path(settings, "appenddirname", "appendfilename")) + "*")
    if not any(path.endswith(".manifest") for path in parts) and fs.exists(get_path(settings, "appendfilename")):
        parts = [get_path(settings, "appendfilename")]
    return _stat_existing_files([get_path(settings, "dbfilename")]), _stat_existing_files(parts)


def _stat_existing_files(paths: Iterable[str]) -> dict[str, os.stat_result]:
    found = {}
    for path in filter(fs.isfile, paths):
        with contextlib.suppress(FileNotFoundError):  # An AOF rewrite has just finished.
            found[path] = fs.stat(path)
    return found


def check_directory_handover(wanted: Iterable[files.File], names: Sequence[str] = ()) -> list[Finding]:
    """Return an error for each directory with other software's files that would be handed over to the service user.

    `wanted` has the managed files and directories. `names` are the instance's own file names, if not the usual ones.
    """
    patterns = ("*.rdb", "*.aof*", "nodes*.conf", "*.log*", "*.acl", "appendonlydir", f"{COPY_PREFIX}*", *names)
    return [
        Finding(
            "REDIS_DIRECTORY_SHARED",
            f"The user {file.owner} would become the owner of {file.path}, which contains {found[0]!r}",
            f"Use a dedicated directory, or run `chown {file.owner}: {quote_shell(file.path)}`",
        )
        for file in wanted
        if file.owner in flavors.FLAVORS and file.text is None and not file.absent
        if os.path.basename(file.path) not in flavors.FLAVORS
        if (found := files.list_foreign_files(file.path, flavors.FLAVORS, patterns))
    ]


def describe_data_size(data: DataFiles) -> str:
    """Return the amount of data in the data files as text for messages, for example "120 keys"."""
    if data.exact:
        return f"{data.keys} keys"
    return f"{format_size(data.bytes)} of data" + (f" (about {data.keys} keys)" if data.keys else "")


def open_file(settings: Settings, path: str, mode: str = "rb") -> typing.IO[bytes]:
    """Open a data file with the permissions of its user. Raises PermissionError with that path."""
    with fs.as_user(get_data_user(settings)):
        try:
            return fs.open(path, mode)
        except (PermissionError, fs.UnsafePath) as error:
            raise PermissionError(None, str(error), path) from error


def read_header(settings: Settings, path: str) -> RdbHeader:
    with fs.as_user(get_data_user(settings)):
        return _read_rdb_header(path)


def _read_rdb_header(path: str) -> RdbHeader:
    """Parse the header of an RDB file as far as it is readable. The layout is that of rdbSaveRio() in src/rdb.c."""
    header, has_module_state = RdbHeader(), False
    with contextlib.suppress(OSError, LookupError, ValueError), fs.open(path, "rb") as file:
        if not file.read(9).startswith((b"REDIS", b"VALKEY")):
            return header
        while (opcode := file.read(1)[0]) in (_AUX, _FUNCTION, _MODULE_STATE):
            if opcode == _MODULE_STATE:
                _skip_module_state(file)
                has_module_state = True
                continue
            name = _read_rdb_string(file)
            if opcode == _AUX:
                header = _add_auxiliary_field(header, name, _read_rdb_string(file))
        # In a single-file AOF, commands may follow the 8-byte checksum.
        is_empty = opcode == _EOF and len(file.read(9)) <= 8 and not has_module_state
        header = dataclasses.replace(header, is_empty=is_empty)
        if opcode == _SELECT_DB:
            header = dataclasses.replace(header, databases=[_read_rdb_length(file)])
            if file.read(1)[0] == _RESIZE_DB:
                header = dataclasses.replace(header, keys=_read_rdb_length(file))
    return header


def _skip_module_state(file: typing.IO[bytes]) -> None:
    """Skip what a module saves before the keys, such as Search's indexes; see rdbLoadCheckModuleValue()."""
    _module_id = _read_rdb_length(file)
    while kind := _read_rdb_length(file):
        if kind in _MODULE_INTEGERS:
            _read_rdb_length(file)
        elif kind == _MODULE_STRING:
            _read_rdb_string(file)
        else:
            file.seek(_MODULE_FLOAT_WIDTHS[kind], os.SEEK_CUR)


def _add_auxiliary_field(header: RdbHeader, name: str, value: str) -> RdbHeader:
    if name == "ctime":
        return dataclasses.replace(header, created=int(value))
    if name == "used-mem":
        return dataclasses.replace(header, memory_bytes=int(value))
    if name == "repl-offset":
        return dataclasses.replace(header, offset=int(value))
    return dataclasses.replace(header, replication_id=value) if name == "repl-id" else header


def _read_rdb_length(file: typing.IO[bytes]) -> int:
    first = file.read(1)[0]
    if first < 0x80:
        return first if first < 0x40 else (first & 0x3F) << 8 | file.read(1)[0]
    return int.from_bytes(file.read({0x80: 4, 0x81: 8}[first]), "big")


def _read_rdb_string(file: typing.IO[bytes]) -> str:
    """Read a string from an RDB file. A long or compressed string is skipped and returned as ""."""
    first = file.read(1)[0]
    if first < 0xC0:
        file.seek(-1, os.SEEK_CUR)
        size = _read_rdb_length(file)
        if size <= 256:
            return file.read(size).decode(errors="replace")
    elif (encoding := first & 0x3F) == _LZF:
        size, _uncompressed = _read_rdb_length(file), _read_rdb_length(file)
    else:
        return str(int.from_bytes(file.read(_INTEGER_WIDTHS[encoding]), "little", signed=True))
    file.seek(size, os.SEEK_CUR)
    return ""


def list_loading_directives(debug_name: str = "") -> list[temporary_server.Directive]:
    """Return the directives of a temporary server that loads data files. `debug_name` is a secret name for DEBUG.

    The server has only the packaged modules, because the settings may come from a file that the service user can write.
    """
    debug = ("rename-command", "DEBUG")
    return [
        *((*debug, debug_name) if each[:2] == debug else each for each in temporary_server.DATA_DIRECTIVES),
        ("databases", "1024"),
        *(("loadmodule", path) for path in modules.list_packaged()),
    ]


def _load_in_temporary_server(
    settings: Settings, paths: Collection[str], segments: Sequence[Segment] = ()
) -> Info | None:
    """Load a copy of the data files or segments in a temporary server and return its INFO, or None if loading fails."""
    errors = (OSError, temporary_server.Exited, sandbox.Unavailable, fs.UnsafePath)
    user, is_aof = get_data_user(settings), settings.get("appendonly") == "yes"
    lines = list_loading_directives()
    name = os.path.basename(get_path(settings, "appendfilename" if is_aof else "dbfilename"))
    lines += [("appendonly", "yes"), ("appendfilename", name)] if is_aof else [("dbfilename", name)]
    subdirectory = DEFAULTS["appenddirname"] if any(path.endswith(".manifest") for path in paths) and is_aof else ""
    with contextlib.suppress(*errors), sandbox.regain_root(), sandbox.create_scratch_directory() as directory:
        for path in paths:
            sandbox.copy_input(path, os.path.join(directory, subdirectory, os.path.basename(path)), user)
        if segments:
            with fs.open(os.path.join(directory, name), "wb", permissions=0o600) as file:
                copy_segments(segments, file, user)
        launch = temporary_server.Launch(flavors.BINARY, flavors.USER, lines)
        with temporary_server.run_server(directory, launch) as server:
            client = Client(socket=server.socket)
            return server.wait_for(lambda: None if (info := client.info()).is_loading else info, LOAD_TIMEOUT_SECONDS)
    return None


def make_safety_copy(settings: Settings, label: str = "confirmed") -> Finding | None:
    """Copy all data files to a new subdirectory of the data directory, and return a note on how to recover them.

    Returns None if there are no files. Save a running server first. Raises OSError, for example if the disk is full.
    """
    rdb, aof = list_files(settings)
    if not rdb and not aof:
        return None
    with create_safety_copy_directory(settings, label) as directory:
        _copy_data_files(settings, [*rdb, *aof], directory)
    return describe_safety_copy(settings, directory, settings.get("appendonly") == "yes" and bool(aof))


def set_aside(settings: Settings) -> None:
    """Move all data files to a new subdirectory of the data directory, where the server does not load them."""
    rdb, aof = list_files(settings)
    if not rdb and not aof:
        return
    with create_safety_copy_directory(settings, "unused") as directory:
        pass  # A failure must not remove the directory once it has files.
    with fs.as_user(flavors.USER):
        for path in [*rdb, *aof]:
            target = os.path.join(directory, os.path.relpath(path, get_path(settings)))
            fs.makedirs(os.path.dirname(target), 0o700)
            with contextlib.suppress(FileNotFoundError):  # A replica deletes the file of a full synchronization.
                fs.rename(path, target)


@contextlib.contextmanager
def create_safety_copy_directory(settings: Settings, label: str) -> Iterator[str]:
    """Create and yield a directory for a safety copy. Remove it if the block fails."""
    prefix = f"{COPY_PREFIX}{label}-{time.strftime('%Y%m%dT%H%M%SZ', time.gmtime())}-"
    with fs.as_user(flavors.USER):
        directory = fs.make_unique_directory(os.path.join(get_path(settings), prefix))
    try:
        yield directory
    except BaseException:
        with fs.as_user(flavors.USER):
            fs.rmtree(directory, ignore_errors=True)
        raise


def describe_safety_copy(settings: Settings, directory: str, is_aof: bool = False) -> Finding:
    names = ("appendonly", "appendfilename", "appenddirname") if is_aof else ("dbfilename",)
    command = [flavors.BINARY, "--port", "0", "--unixsocket", f"{directory}/s", "--dir", directory]
    command += [word for name in names if settings.get(name) for word in (f"--{name}", settings[name])]
    loaded = modules.parse_loaded(settings.get("loadmodule", "")).values()
    for words in [words for words in loaded if words[0]] or [[path] for path in modules.list_packaged()]:
        command += ["--loadmodule", *words]
    return Finding(
        "REDIS_DATA_KEPT",
        f"A copy of the previous data is in {directory}",
        f"To recover keys, run `{quote_shell(*command)}` as {flavors.USER} and MIGRATE them from that server. "
        "Delete the directory when it is no longer needed.",
        severity=Severity.NOTE,
        values={"directory": directory},
    )


def _copy_data_files(settings: Settings, paths: Iterable[str], directory: str) -> None:
    """Copy data files into a directory of the server's user.

    RDB files are hard-linked, because Redis never modifies them in place.
    """
    with fs.as_user(flavors.USER):
        for path in paths:
            target = os.path.join(directory, os.path.relpath(path, get_path(settings)))
            fs.makedirs(os.path.dirname(target), 0o700)
            if path.endswith(".rdb"):
                with contextlib.suppress(OSError):
                    fs.link(path, target)
                    continue
            fs.copy(path, target)


def uses_aof(settings: Settings) -> bool:
    return settings.get("appendonly") == "yes"
