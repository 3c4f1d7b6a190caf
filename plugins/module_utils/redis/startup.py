"""The paths that a Redis server or Sentinel needs in order to start. See host/startup.py."""

from __future__ import annotations

import contextlib
import glob
import os
from collections.abc import Collection, Iterable, Iterator

from ..host import fs, startup
from ..host.certificate import Pair
from ..host.files import File, FileState
from ..host.startup import Need, StartCheck
from ..host.systemd import UnitState
from . import configuration, data_files, flavors

TLS_FILES = ("tls-cert-file", "tls-key-file", "tls-ca-cert-file", "tls-client-cert-file", "tls-client-key-file")
SCRIPTS = ("notification-script", "client-reconfig-script")


def check_start(
    units: dict[str, UnitState],
    conf: str,
    text: str,
    is_sentinel: bool = False,
    repairable: Iterable[File] = (),
    pending: Collection[str] = (),
    wanted: Collection[File] = (),
) -> StartCheck:
    """Check whether a server could start with the configuration `text`, which is untrusted, at the path `conf`.

    `wanted` has the managed files, if they are installed before that start.
    """
    lines = "\n".join(line for _path, _number, line in configuration.iter_lines_with_location("", text))
    rows = [(name, words) for name, words, _line in configuration.parse_directives(lines) if words]
    settings = {name: words[0] for name, words in rows}
    # Redis reads a relative path after it has changed to its directory.
    directory = settings.get("dir", "/")
    paths = {name: os.path.join(directory, value) for name, value in settings.items() if value}
    uses_tls = settings.get("tls-port", "0") != "0"
    read = [words[0] for name, words in rows if name in ("include", "loadmodule") and not glob.has_magic(words[0])]
    read += [words[-1] for name, words in rows if name == "sentinel" and words[0] in SCRIPTS]
    read += [paths[name] for name in ("aclfile", *(TLS_FILES if uses_tls else ())) if name in paths]
    needs = [
        # Sentinel exits if it cannot save its state (sentinelCheckConfigFile in src/sentinel.c).
        Need(conf, "write" if is_sentinel else "read"),
        *startup.list_log_needs(paths.get("logfile", "")),
        *(Need(os.path.join(directory, path)) for path in read),
        *([Need(directory)] if is_sentinel else _list_data_needs(settings, paths)),
    ]
    has_pair = uses_tls and paths.keys() >= {*TLS_FILES[:2]} and "tls-key-file-pass" not in paths
    pair = Pair(paths["tls-cert-file"], paths["tls-key-file"]) if has_pair else None
    result = startup.check_start(flavors.USER, needs, units, pair, repairable, pending)
    for name, unit in units.items():
        result.obstacles.extend(startup.check_sandbox(flavors.USER, needs, name, unit.paths, wanted))
    return result


def _list_data_needs(settings: dict[str, str], paths: dict[str, str]) -> Iterator[Need]:
    if "dir" not in settings:
        return
    yield Need(settings["dir"], "create files in")
    if settings.get("appendonly", "").lower() == "yes":
        yield Need(data_files.get_path(settings, "appenddirname"), "create files in", is_optional=True)
        aof: list[str] = []
        with contextlib.suppress(ValueError, fs.UnsafePath), fs.as_user(flavors.USER):
            aof = [*data_files.list_files(settings)[1]]
        # The server appends to the last file, and only reads the base file and the manifest.
        for path in aof:
            yield Need(path, "read" if ".base." in path or path.endswith(".manifest") else "write", is_optional=True)
    else:
        yield Need(data_files.get_path(settings, "dbfilename"), is_optional=True)
    if settings.get("cluster-enabled", "").lower() == "yes":
        yield Need(paths.get("cluster-config-file", f"{settings['dir']}/nodes.conf"), "write", is_optional=True)
    # systemd creates the directory of the pidfile at each start.
    socket, runtime = (os.path.dirname(paths.get(name, "")) for name in ("unixsocket", "pidfile"))
    if socket and socket not in (runtime, f"/var{runtime}"):
        yield Need(socket, "create files in")


def list_repairable(text: str, certificate: Pair | None) -> list[File]:
    """Return the log and the key pair with their proper owners. `text` must be the inventory's configuration."""
    user, log = flavors.USER, configuration.get_directive_value(text, "logfile", "")
    # These are the permissions of the packages.
    logs = [File(os.path.dirname(log), user, "adm", "2750"), File(log, user, "adm", "0640")] if log else []
    return logs + startup.describe_key_pair(user, certificate)


def list_pending(
    conf: File, others: Iterable[File], found: dict[str, FileState | None], renewed: Pair | None
) -> list[str]:
    """Return the managed paths that a run is about to write. A server rewrites `conf`, so its content is ignored."""
    wanted = [File(conf.path, conf.owner, conf.group, conf.mode), *others]
    return startup.list_pending(wanted, found, renewed)
