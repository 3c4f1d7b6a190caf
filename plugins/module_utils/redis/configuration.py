"""Parse redis.conf and its includes as the server does, and edit it without disturbing unmanaged lines."""

from __future__ import annotations

import contextlib
import glob
import os
import re
import typing
from collections.abc import Collection, Iterator

from ..host import files, fs, secrets
from ..host.findings import Finding
from ..host.formatting import format_exact_redis_size
from . import flavors

# Redis maintains its replication source and ACL users in the file. These lines are kept when the file is replaced.
SERVER_OWNED = ("replicaof", "slaveof", "user")

# CONFIG GET returns these in bytes. A directive that is missing here is only displayed without a unit.
SIZE_DIRECTIVES = (
    *("active-defrag-ignore-bytes", "auto-aof-rewrite-min-size", "client-query-buffer-limit"),
    *("cluster-link-sendbuf-limit", "hash-max-listpack-value", "hash-max-ziplist-value", "hll-sparse-max-bytes"),
    *("maxmemory", "maxmemory-clients", "proto-max-bulk-len", "repl-backlog-size", "replica-full-sync-buffer-limit"),
    *("stream-node-max-bytes", "zset-max-listpack-value", "zset-max-ziplist-value"),
)

_ESCAPES = {"n": "\n", "r": "\r", "t": "\t", "b": "\b", "a": "\a"}
# Printable ASCII without quotes, as in most lines.
_PLAIN = re.compile(r"[ !#-&(-~]*")
_HEX = re.compile(r"\\x([0-9a-fA-F]{2})")
# The characters that separate arguments, and those that end an unquoted argument.
SPACES, _ENDS = " \t\n\r\v\f", " \t\n\r"


def split_lines(text: str) -> list[str]:
    """Split a file into lines as the server does, at line feeds only."""
    found = text.split("\n")
    return found if found[-1] else found[:-1]


def split_arguments(text: str) -> list[str]:
    r"""Return the arguments of one line. Raises ValueError for invalid quoting.

    The rules are those of sdssplitargs() in the server's src/sds.c: double quotes support escapes and \xHH, single
    quotes support only \', and a closing quote must be followed by whitespace.
    """
    if _PLAIN.fullmatch(text):
        return text.split()
    # The server works on bytes. Latin-1 maps each byte to one character.
    raw = text.encode("utf-8", "surrogateescape").decode("latin-1")
    found: list[str] = []
    index = 0
    while True:
        while index < len(raw) and raw[index] in SPACES:
            index += 1
        if index == len(raw):
            return [word.encode("latin-1").decode("utf-8", "surrogateescape") for word in found]
        word, index = _read_argument(raw, index)
        found.append(word)


def _read_argument(raw: str, index: int) -> tuple[str, int]:
    """Return the argument that starts at `index`, and the index after it."""
    word, quote = "", ""
    while index < len(raw):
        char = raw[index]
        if quote == '"' and char == "\\" and index + 1 < len(raw):
            found = _HEX.match(raw, index)
            word += chr(int(found[1], 16)) if found else _ESCAPES.get(raw[index + 1], raw[index + 1])
            index = found.end() if found else index + 2
        elif quote == "'" and raw.startswith("\\'", index):
            word, index = word + "'", index + 2
        elif quote and char == quote:
            if raw[index + 1 : index + 2].strip(SPACES):
                raise ValueError(Finding("REDIS_TEXT_AFTER_QUOTE", "has text right after a closing quote"))
            return word, index + 1
        elif not quote and char in _ENDS:
            return word, index
        else:
            opens = not quote and char in "\"'"
            word, quote, index = (word, char, index + 1) if opens else (word + char, quote, index + 1)
    if quote:
        raise ValueError(Finding("REDIS_QUOTE_UNCLOSED", "has a quote that is not closed"))
    return word, index


def parse_directives(text: str) -> Iterator[tuple[str, list[str] | None, str]]:
    """Yield (name, arguments, line) for each directive in a redis.conf. Invalid quoting gives None as arguments."""
    for line in split_lines(text):
        if line.strip(SPACES) and not line.lstrip(SPACES).startswith("#"):
            try:
                words = split_arguments(line)
            except ValueError:
                yield line.split(None, 1)[0].lower(), None, line
            else:
                yield words[0].lower(), words[1:], line


def list_directive_names(text: str) -> set[str]:
    """Return the names of the directives in a redis.conf, in lower case."""
    return {name for name, _args, _line in parse_directives(text)}


@typing.overload
def get_directive_value(text: str, name: str, default: str) -> str: ...
@typing.overload
def get_directive_value(text: str, name: str) -> str | None: ...
def get_directive_value(text: str, name: str, default: str | None = None) -> str | None:
    """Return the arguments of the last occurrence of a directive, joined with spaces."""
    found = list_arguments(text, name)
    return " ".join(found[-1]) if found else default


def list_arguments(text: str, name: str) -> list[list[str]]:
    """Return the arguments of each occurrence of a directive, except those that have none or invalid quoting."""
    return [args for key, args, _line in parse_directives(text) if key == name and args]


def remove_directives(text: str, names: Collection[str]) -> str:
    """Return the configuration text without the lines of the directives in `names`."""
    drop = {line for name, _args, line in parse_directives(text) if name in names}
    return "".join(line + "\n" for line in split_lines(text) if line not in drop)


def select_directives(text: str, names: Collection[str]) -> str:
    """Return only those lines of a configuration that set one of the directives in `names`."""
    return "".join(line + "\n" for name, _args, line in parse_directives(text) if name in names)


def get_replicaof(text: str) -> str:
    """Return the configured primary as "address port", or "" if the server starts as a primary."""
    found = get_directive_value(text, "replicaof", get_directive_value(text, "slaveof", ""))
    return "" if found.lower() == "no one" else found.lower().replace(". ", " ")


def preserve_lines_written_by_redis(
    text: str, on_disk: str, follow: str | None = None, ours: Collection[str] = ()
) -> str:
    """Return the new redis.conf (`text`) with the `replicaof` and `user` lines of the old one (`on_disk`) appended.

    Redis writes these lines itself, so they must survive an update. Two kinds of `user` lines are dropped: those for
    Cistern's own users (`ours`), and the one for `default`, whose old password would override a new requirepass.

    To change the `replicaof` line, pass `follow`: "address port" to replicate that primary, or "" to remove the line.
    """
    if follow is not None:
        text += f"replicaof {follow}\n" if follow else ""
        on_disk = remove_directives(on_disk, ("replicaof", "slaveof"))
    kept = [
        line
        for name, args, line in parse_directives(on_disk)
        if name in SERVER_OWNED and not (name == "user" and args and args[0] in ("default", *ours))
    ]
    return text + "".join(line + "\n" for line in kept)


def resolve_paths_redis_writes_to(text: str) -> dict[str, str]:
    """Return {path: path with symlinks resolved} for the data, log, socket and ACL paths in a redis.conf."""
    found = {name: get_directive_value(text, name) for name in ("dir", "logfile", "unixsocket", "aclfile")}
    files = [get_directive_value(text, name) for name in ("dbfilename", "appenddirname", "appendfilename")]
    written = [path for path in found.values() if path]
    written += [os.path.join(found["dir"], name) for name in files if found["dir"] and name]
    return {os.path.normpath(path): fs.realpath(path) for path in written}


def format_setting(name: str, value: str | None) -> str:
    """Return a value of CONFIG GET for display: masked if it is secret, and with units if it contains sizes."""
    text = secrets.mask_setting(name, value)
    if name not in (*SIZE_DIRECTIVES, "client-output-buffer-limit"):
        return text
    # Every fourth word of client-output-buffer-limit is a number of seconds.
    return " ".join(
        format_exact_redis_size(int(word)) if re.fullmatch("[0-9]{1,20}", word) and position % 4 else word
        for position, word in enumerate(text.split(" "), 1)
    )


def mask_secrets(text: str) -> str:
    """Return the text with the arguments of secret directives hidden."""
    lines = []
    for line in split_lines(text):
        words = line.split(None, 1)
        lines.append(f"{words[0]} {secrets.HIDDEN}" if len(words) > 1 and words[0].lower() in secrets.REDIS else line)
    return "".join(line + "\n" for line in lines)


# -- Includes

# The maximum nesting depth, which stops include cycles.
MAX_INCLUDE_DEPTH = 16
# {directive: remedy} for directives that are forbidden in included files. They determine the instance's role, need
# inventory validation, or would be duplicated in the main file by CONFIG REWRITE.
FORBIDDEN_IN_INCLUDES = {
    "replicaof": "remove it, because Cistern manages replication",
    "slaveof": "remove it, because Cistern manages replication",
    "cluster-enabled": "remove it and set redis_mode",
    "daemonize": "remove it, because systemd runs the server",
    "supervised": "remove it, because systemd runs the server",
    "user": "move the user to redis_users",
    **dict.fromkeys(
        ("aclfile", "loadmodule", "rename-command", "tls-port", "tls-replication", "tls-cluster"),
        "move it to redis_config",
    ),
}


class IncludeUnreadable(Exception):
    """An included file that the server could not read, or that contains a forbidden directive."""


def expand_includes(text: str, user: str | None = None, parents: tuple[str, ...] = ()) -> str:
    """Return the text with each include line replaced by the file's content. `user` is the server's OS account.

    A glob pattern expands to all matching files in sorted order, and may match none (since Redis 7.0; loadServerConfig
    in src/config.c). Raises Unreadable.
    """
    current_file = parents[-1] if parents else ""
    lines = []
    for number, line in enumerate(split_lines(text), 1):
        name, words = next(((name, args or []) for name, args, _line in parse_directives(line)), ("", []))
        if parents and name in FORBIDDEN_IN_INCLUDES:
            raise IncludeUnreadable(
                Finding(
                    "REDIS_INCLUDE_FORBIDDEN_DIRECTIVE",
                    f"{current_file} line {number} must not set {name}: {FORBIDDEN_IN_INCLUDES[name]}",
                )
            )
        if name == "include" and len(words) == 1:
            if parents and not os.path.isabs(words[0]):
                raise IncludeUnreadable(
                    Finding(
                        "REDIS_INCLUDE_RELATIVE_PATH",
                        f"{current_file} line {number} includes the relative path "
                        f"{words[0]}, which depends on the server's working directory; use an absolute path",
                    )
                )
            lines += [_read_included_file(path, user, parents) for path in _expand_glob_pattern(words[0])]
        else:
            lines.append(line + "\n")
    return "".join(lines)


def iter_lines_with_location(path: str, text: str, parents: tuple[str, ...] = ()) -> Iterator[tuple[str, int, str]]:
    """Yield (path, line number, line) for a configuration and its readable includes, without validating them."""
    for number, line in enumerate(split_lines(text), 1):
        yield path, number, line
        pattern = get_directive_value(line, "include") if "include" in line.lower() else None
        for included in _expand_glob_pattern(pattern) if pattern and path not in parents else ():
            with contextlib.suppress(OSError):
                yield from iter_lines_with_location(included, read_as_server(included), (*parents, path))


def read_as_server(path: str) -> str:
    """Read a file that a configuration names, with the server's permissions: the server may have chosen the path."""
    with fs.as_user(flavors.USER), fs.open(path, encoding="utf-8", errors="surrogateescape") as file:
        return file.read()


def _expand_glob_pattern(pattern: str) -> list[str]:
    with fs.as_user(flavors.USER):
        return fs.glob(pattern) if glob.has_magic(pattern) else [pattern]


def _read_included_file(path: str, user: str | None, parents: tuple[str, ...]) -> str:
    path = os.path.normpath(path)
    if path in parents or len(parents) >= MAX_INCLUDE_DEPTH:
        raise IncludeUnreadable(
            Finding("REDIS_INCLUDE_CYCLE", f"{path} includes itself through {' and '.join(parents)}")
        )
    origin = f"{path} ({f'included by {parents[-1]}' if parents else 'include in redis_config'})"
    if reason := files.explain_unreadable(path, user) if user else "":
        raise IncludeUnreadable(
            Finding(
                "REDIS_INCLUDE_PERMISSION_DENIED",
                f"{origin} cannot be read by the server: {reason}; make the file readable for {user}",
            )
        )
    try:
        text = read_as_server(path)
    except OSError as error:
        raise IncludeUnreadable(
            Finding(
                "REDIS_INCLUDE_UNREADABLE",
                f"{origin} cannot be read ({error.strerror}); create the file or remove the include",
            )
        ) from error
    return expand_includes(text, user, (*parents, path))


def read_settings(path: str) -> dict[str, str]:
    """Return {directive: arguments} of a redis.conf and its included files, without defaults or validation."""
    with fs.open(path, encoding="utf-8", errors="surrogateescape") as file:
        text = expand_includes(file.read())
    settings = {name: " ".join(words) for name, words, _line in parse_directives(text) if words}
    # Elsewhere this key describes the modules that a server has loaded, not the text of a line.
    settings.pop("loadmodule", None)
    return settings | {"replicaof": get_replicaof(text), "appendonly": settings.get("appendonly", "no").lower()}
