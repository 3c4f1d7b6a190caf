"""Validate new settings with the installed postgres binary before they are written."""

from __future__ import annotations

import contextlib
import os
from collections.abc import Iterable

from ...host import fs, sandbox
from ...host.errors import ConfigRejected
from ...host.findings import Finding
from ..spec import SUPERUSER
from .settings import render_settings
from .spec import DesiredServer

PROGRAM = "/usr/lib/postgresql/{}/bin/postgres"
# Files in the data directory that `postgres -C` reads.
CONTROL_FILES = ("PG_VERSION", "postgresql.auto.conf", "global/pg_control")
# {setting: default} for the settings that make `postgres -C` run code. Only the inventory may set them.
CODE_SETTINGS = {"shared_preload_libraries": "", "dynamic_library_path": "$libdir", "ssl_passphrase_command": ""}
# The number of directory levels to copy. The limit stops link cycles.
MAX_DEPTH = 4


def validate_settings(spec: DesiredServer, names: Iterable[str] = (), load_libraries: bool = True) -> dict[str, str]:
    """Test the new settings with `postgres -C`, and raise ConfigRejected if PostgreSQL rejects them.

    Return {name: new value in pg_settings format} for `names`. The value is "" for a library's setting that is removed.
    `load_libraries` also loads the preloaded libraries, which detects a missing or incompatible one before a restart.
    PostgreSQL 14 cannot do that.
    """
    with sandbox.create_scratch_directory(fs.find_memory_directory()) as work:
        command = _stage_new_config(spec, work)
        # `postgres -C` knows a library's setting only if a file sets it.
        found = {
            name: _query_setting(command, work, name) if "." not in name or name in spec.settings else ""
            for name in names
        }
        if load_libraries and int(spec.version) >= 15:
            # This value is computed at run time, so querying it runs most of the server's startup.
            _query_setting(command, work, "shared_memory_size")
        return found


def _query_setting(command: list[str], work: str, name: str) -> str:
    with sandbox.Process([*command, "-C", name], work, SUPERUSER, limits=sandbox.Limits(libraries=None)) as process:
        done = process.wait()
    if done.returncode:
        raise ConfigRejected(
            Finding(
                "CITUS_CONFIG_REJECTED", f"PostgreSQL rejects the new configuration: {_summarize_errors(done.stderr)}"
            )
        )
    return done.stdout.strip()


def _stage_new_config(spec: DesiredServer, work: str) -> list[str]:
    """Put the new configuration and a minimal data directory into `work`, and return a postgres command for them."""
    _copy_directory(spec.config_dir, f"{work}/conf", MAX_DEPTH)
    path = f"{work}/conf{spec.conf.path.removeprefix(spec.config_dir)}"
    fs.makedirs(os.path.dirname(path))
    fs.write_text(path, spec.conf.text or "")
    # Citus creates a directory in base/ when it is loaded.
    for name in ("data", "data/base", "data/global"):
        fs.mkdir(f"{work}/{name}", 0o700)
    for name in CONTROL_FILES:
        with contextlib.suppress(FileNotFoundError):
            sandbox.copy_input(f"{spec.data_dir}/{name}", f"{work}/data/{name}", SUPERUSER)
    # PostgreSQL reads this file last.
    with fs.open(f"{work}/data/postgresql.auto.conf", "a", encoding="utf-8") as file:
        values = {name: spec.settings.get(name, default) for name, default in CODE_SETTINGS.items()}
        file.write(f"\n{render_settings(values)}")
    # Patroni's postgresql.conf includes this file, and overrides it with the values that are still in etcd.
    main = "postgresql.base.conf" if fs.exists(f"{work}/conf/postgresql.base.conf") else "postgresql.conf"
    return [PROGRAM.format(spec.version), "-c", f"config_file=conf/{main}", "-c", "data_directory=data"]


def _copy_directory(source: str, target: str, depth: int) -> None:
    """Copy the files that the server can read."""
    with fs.as_user(SUPERUSER):
        entries = {name: fs.isdir(f"{source}/{name}") for name in fs.listdir(source)}
    fs.mkdir(target)
    for name, is_directory in entries.items():
        with contextlib.suppress(PermissionError, FileNotFoundError):
            if not is_directory:
                sandbox.copy_input(f"{source}/{name}", f"{target}/{name}", SUPERUSER)
            elif depth:
                _copy_directory(f"{source}/{name}", f"{target}/{name}", depth - 1)


def _summarize_errors(output: str) -> str:
    """Return the server's error messages without timestamps and summary lines."""
    lines = []
    for line in output.splitlines():
        _time, mark, text = line.rpartition(":  ")
        if mark and not text.startswith("skipping missing") and "contains errors" not in text:
            lines.append(text.split(' in file "')[0])
    return "; ".join(lines) or output.strip()
