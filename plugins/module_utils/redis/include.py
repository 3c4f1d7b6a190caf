"""Expand the include directives of a redis.conf as the server does."""

import contextlib
import glob
import os

from ..host import files, fs
from ..host.findings import Finding
from . import client, conf

# The maximum nesting depth, which stops include cycles.
MAX_DEPTH = 16
# {directive: remedy} for directives that are forbidden in included files. They determine the instance's role, need
# inventory validation, or would be duplicated in the main file by CONFIG REWRITE.
FORBIDDEN_DIRECTIVES = {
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


class Unreadable(Exception):
    """An included file that the server could not read, or that contains a forbidden directive."""


def expand_includes(text, user=None, parents=()):
    """Return the text with each include line replaced by the file's content. `user` is the server's OS account.

    A glob pattern expands to all matching files in sorted order, and may match none (since Redis 7.0; loadServerConfig
    in src/config.c). Raises Unreadable.
    """
    current_file = parents[-1] if parents else ""
    lines = []
    for number, line in enumerate(conf.split_lines(text), 1):
        name, words = next(((name, args or []) for name, args, _line in conf.parse_directives(line)), ("", []))
        if parents and name in FORBIDDEN_DIRECTIVES:
            raise Unreadable(
                Finding(
                    "REDIS_INCLUDE_FORBIDDEN_DIRECTIVE",
                    f"{current_file} line {number} must not set {name}: {FORBIDDEN_DIRECTIVES[name]}",
                )
            )
        if name == "include" and len(words) == 1:
            if parents and not os.path.isabs(words[0]):
                raise Unreadable(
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


def iter_lines_with_location(path, text, parents=()):
    """Yield (path, line number, line) for a configuration and its readable includes, without validating them."""
    for number, line in enumerate(conf.split_lines(text), 1):
        yield path, number, line
        pattern = conf.get_directive_value(line, "include") if "include" in line.lower() else None
        for included in _expand_glob_pattern(pattern) if pattern and path not in parents else ():
            with contextlib.suppress(OSError):
                yield from iter_lines_with_location(included, read_as_server(included), (*parents, path))


def read_as_server(path: str) -> str:
    """Read a file that a configuration names, with the server's permissions: the server may have chosen the path."""
    with fs.as_user(client.USER), fs.open(path, encoding="utf-8", errors="surrogateescape") as file:
        return file.read()


def _expand_glob_pattern(pattern):
    with fs.as_user(client.USER):
        return fs.glob(pattern) if glob.has_magic(pattern) else [pattern]


def _read_included_file(path, user, parents):
    path = os.path.normpath(path)
    if path in parents or len(parents) >= MAX_DEPTH:
        raise Unreadable(Finding("REDIS_INCLUDE_CYCLE", f"{path} includes itself through {' and '.join(parents)}"))
    origin = f"{path} ({f'included by {parents[-1]}' if parents else 'include in redis_config'})"
    if reason := files.explain_unreadable(path, user) if user else "":
        raise Unreadable(
            Finding(
                "REDIS_INCLUDE_PERMISSION_DENIED",
                f"{origin} cannot be read by the server: {reason}; make the file readable for {user}",
            )
        )
    try:
        text = read_as_server(path)
    except OSError as error:
        raise Unreadable(
            Finding(
                "REDIS_INCLUDE_UNREADABLE",
                f"{origin} cannot be read ({error.strerror}); create the file or remove the include",
            )
        ) from error
    return expand_includes(text, user, (*parents, path))
