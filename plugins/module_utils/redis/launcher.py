"""Start a temporary Redis server or Sentinel. Nothing else starts one.

The server runs in a sandbox, and is controlled through a Unix socket in its scratch directory. The start guard and the
backup jobs use this file, so its imports are relative.
"""

from __future__ import annotations

import contextlib
import os
import re
import time
import typing

from ..host import fs, sandbox
from ..host.errors import ConfigRejected
from ..host.findings import Finding
from . import conf, modules

# [name, argument, ...]
Directive = typing.Sequence[str]
# For a server that loads data files. It runs every command in an AOF, regardless of ACLs and enable-module-command
# (loadSingleAppendOnlyFile in src/aof.c).
DATA_DIRECTIVES = (("rename-command", "MODULE", ""), ("rename-command", "DEBUG", ""), ("save", ""))
# Directives that would redirect the server's files or detach it. Callers cannot set them.
RESERVED = (
    *("dir", "logfile", "pidfile", "syslog-enabled", "unixsocket", "unixsocketperm"),
    *("daemonize", "supervised"),
)
_SOCKET, _SENTINEL_CONF = "socket", "sentinel.conf"
_BASELINE = (("port", "0"), ("unixsocket", _SOCKET), ("unixsocketperm", "700"), ("logfile", ""))


class ModuleUndeclared(ConfigRejected):
    """A configuration loads a module that is neither in the inventory nor in the server's package."""


class Exited(Exception):
    """The server has exited. The text is its output, which may quote secrets."""


class Launch(typing.NamedTuple):
    """How to run a temporary server."""

    program: str
    # None in a job; see sandbox.Process.
    user: str | None
    directives: typing.Sequence[Directive] = ()
    # A redis.conf from the inventory. `directives` may repeat its loadmodule lines, and load packaged modules.
    declared: str = ""
    limits: sandbox.Limits = sandbox.DEFAULT_LIMITS
    # the limit of the data segment, or 0
    memory_bytes: int = 0
    # A Sentinel gets no directives, because they could name scripts.
    is_sentinel: bool = False


class Server:
    """A running temporary server. Clients connect to the path `socket`."""

    def __init__(self, process: sandbox.Process):
        self._process = process
        self.socket = self.wait_for(lambda: process.find_socket(_SOCKET), sandbox.DEFAULT_LIMITS.seconds)

    def wait_for(self, query: typing.Callable[[], typing.Any], seconds: float) -> typing.Any:
        """Return the first true result of query(), which is repeated after an OSError.

        Raises Exited, TimeoutError and sandbox.Unavailable.
        """
        began = time.monotonic()
        while (elapsed := time.monotonic() - began) < seconds:
            with contextlib.suppress(OSError):
                if result := query():
                    return result
            if self._process.has_exited():
                done = self._process.wait()
                raise Exited(done.stdout + done.stderr)
            time.sleep(min(0.1, 0.002 + elapsed / 50))
        raise TimeoutError(
            Finding("REDIS_TEMPORARY_SERVER_TIMEOUT", f"the temporary server was not ready within {seconds} s")
        )


@contextlib.contextmanager
def run_server(directory: str, launch: Launch) -> typing.Iterator[Server]:
    """Yield a server that runs in `directory` and has opened its socket. It may still be loading data.

    Raises ConfigRejected, ModuleUndeclared, and the errors of Server.wait_for().
    """
    directives = [] if launch.is_sentinel else [each for each in launch.directives if each[0].lower() not in RESERVED]
    config = "".join(map(_format_line, [*_BASELINE, *directives]))
    libraries = [os.path.dirname(fs.realpath(path)) for path in _check_modules(directives, launch.declared)]
    command = [launch.program, "-"]
    if launch.is_sentinel:  # Sentinel accepts only a file.
        fs.write_text(os.path.join(directory, _SENTINEL_CONF), config, 0o600)
        command = [launch.program, _SENTINEL_CONF, "--sentinel"]
    if launch.memory_bytes:
        command = ["prlimit", f"--data={launch.memory_bytes}", *command]
    # An earlier server of the same job may have left its socket.
    fs.unlink(os.path.join(directory, _SOCKET), missing_ok=True)
    # The server is always killed, which systemd would otherwise log as a failure.
    limits = launch.limits._replace(libraries=tuple(libraries), overrides=("SuccessExitStatus=SIGKILL",))
    with sandbox.Process(command, directory, launch.user, config, limits) as process:
        yield Server(process)


def parse_lines(text: str) -> list[Directive]:
    """Return the directives of a redis.conf. Raises ConfigRejected for invalid quoting."""
    found: list[Directive] = []
    for name, words, line in conf.parse_directives(text):
        if words is None:
            raise ConfigRejected(f"unbalanced quotes in: {conf.mask_secrets(line).strip()}")
        found.append((name, *words))
    return found


def _check_modules(directives: list[Directive], declared: str) -> list[str]:
    """Return the paths of the modules that the directives load. Raises ModuleUndeclared.

    The arguments must match too, because they can make a module load other libraries.
    """
    allowed = [words for name, words, _line in conf.parse_directives(declared) if name == "loadmodule"]
    wanted = [words for name, *words in directives if name.lower() == "loadmodule" and words]
    for words in wanted:
        if words not in allowed and words not in [[path] for path in modules.list_packaged()]:
            raise ModuleUndeclared(
                Finding(
                    "REDIS_MODULE_UNDECLARED",
                    f"the file loads the module {words[0]!r}, but the inventory does not declare that module with "
                    "these arguments",
                    "Add its loadmodule line to redis_config, or run cistern.core.redis to remove the line",
                )
            )
    return [words[0] for words in wanted]


def _format_line(directive: Directive) -> str:
    """Return a line that the server cannot read as another directive. Raises ConfigRejected.

    The server compares names only up to a NUL byte, and joins the lines around one (loadServerConfig in src/config.c).
    """
    name, *words = directive
    if not re.fullmatch(r"[\w.-]+", name, re.ASCII):
        raise ConfigRejected("the name of a directive contains invalid characters")
    if name.lower() == "include" and words != [os.devnull]:
        raise ConfigRejected("an include directive needs exactly one path")
    quoted = (re.sub(rb'[^ -~]|["\\]', _escape_byte, word.encode("utf-8", "surrogateescape")) for word in words)
    return name + "".join(f' "{word.decode()}"' for word in quoted) + "\n"


def _escape_byte(found: re.Match[bytes]) -> bytes:
    return b"\\x%02x" % found[0][0]
