"""Find what keeps a server from starting: a path that it cannot use, or a corrupt data file. Read-only."""

from __future__ import annotations

import os
import re
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Literal

from ..citus.server import startup as citus_startup
from ..host import fs, logs, systemd
from ..host.findings import Finding
from ..redis import data_files
from ..redis import startup as redis_startup
from ..redis.start_guard import state
from .spec import RedisServer

LOG_BYTES = 32 << 10
# Messages from src/aof.c and src/rdb.c. The RDB errors also apply to the base file of an AOF.
AOF_ERRORS = r"(Bad file format|Unexpected end of file) reading the append only file"
RDB_ERRORS = r"Short read or OOM loading DB|Internal error in RDB reading|Wrong RDB checksum|Wrong signature trying to"
# valkey-check-aof rejects a manifest with such a base file (https://github.com/valkey-io/valkey/pull/4739).
VALKEY_RDB = r"RDB produced by Valkey version (9|\d\d)\."
STARTED = "eady to accept connections"


@dataclass(frozen=True)
class Corruption:
    # The line in the log.
    error: str
    format: Literal["aof", "rdb"]
    # The path to pass to redis-check-aof or redis-check-rdb, and all RDB and AOF paths in the data directory.
    file: str
    entries: list[str]
    # Whether the start guard checks the data files before the unit starts.
    has_guard: bool = False


def find_redis_obstacles(unit: str, conf: str, is_sentinel: bool) -> list[Finding]:
    """Return why an instance or Sentinel could not start with its files on disk. This switches the process's user."""
    text = fs.read_text_or_empty(conf)
    return redis_startup.check_start(systemd.read_unit_states([unit]), conf, text, is_sentinel).obstacles


def find_citus_obstacles(unit: str, config_dir: str, data_dir: str, log: str) -> list[Finding]:
    """Like find_redis_obstacles(), for PostgreSQL. Missing data is another problem, which other checks report."""
    data_dir = data_dir if fs.exists(f"{data_dir}/PG_VERSION") else ""
    return citus_startup.check_start(systemd.read_unit_states([unit]), config_dir, data_dir, log).obstacles


def find_corrupt_data_file(server: RedisServer, settings: Mapping[str, str], journal: list[str]) -> Corruption | None:
    """Find a corrupt RDB or AOF file that the Redis log reports since the last successful start."""
    log = (logs.read_file_tail(server.log, LOG_BYTES) or "\n".join(journal)).rpartition(STARTED)[2]
    errors = [line for line in log.splitlines() if re.search(f"{AOF_ERRORS}|{RDB_ERRORS}", line)]
    settings = {**settings, "dir": server.directory}
    rdb, aof = data_files.list_files(settings)
    loaded = sorted(aof if settings.get("appendonly") == "yes" else rdb)
    if not errors or not loaded:
        return None
    is_aof = bool(re.search(AOF_ERRORS, errors[-1]))
    marker = ".manifest" if is_aof else ".base."
    if is_aof and re.search(VALKEY_RDB, log):
        marker = next((name for name in map(os.path.basename, loaded) if name in errors[-1]), marker)
    names = {os.path.relpath(path, server.directory).split(os.sep)[0] for path in (*rdb, *aof)}
    return Corruption(
        error=logs.extract_last_lines(errors[-1])[0],
        format="aof" if is_aof else "rdb",
        file=next((path for path in loaded if marker in os.path.basename(path)), loaded[0]),
        entries=[os.path.join(server.directory, name) for name in sorted(names)],
        has_guard=state.read_state_file(server.unit, "json") is not None,
    )
