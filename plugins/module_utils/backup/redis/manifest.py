"""The file in each backup with the key counts and value hashes that a test restore checks."""

from __future__ import annotations

import json
import os
from dataclasses import dataclass, field

from ...host import fs, records
from ...redis.backups import MANIFEST

DUMP = "dump.rdb"


@dataclass(frozen=True)
class Keyspace:
    """{database number: key count} before and after the RDB download."""

    before: dict[int, int]
    after: dict[int, int]


@dataclass(frozen=True)
class Latency:
    """The server's PING latency during the RDB download in seconds, and the number of replies."""

    mean: float
    worst: float
    answers: int


@dataclass(frozen=True)
class Manifest:
    """The field names are those of existing backups. See also Backup in redis/backups.py."""

    deployment: str
    host: str
    at: float
    seconds: float
    # The server's role, replication offset, version and used_memory.
    role: str
    offset: int
    redis: str
    memory: int
    keyspace: Keyspace
    # Random keys that did not change during the download; see samples.serialize_samples().
    sample: list[tuple[int, str, str, float]]
    # See RdbFile in rdb.py.
    keys: int
    expires: int
    rdb: int
    bytes: int
    module_state: list[str] = field(default_factory=list)
    # The part of `memory` that is not in buffers, the server's maxmemory, and the names of its modules.
    data_memory: int | None = None
    maxmemory: int | None = None
    modules: list[str] | None = None
    latency: Latency | None = None
    aof_since: int | None = None
    aof_until: int | None = None
    aof_bytes: int | None = None
    # For a shard: its cluster backup, its slot ranges as in the restic tag, and the output of CLUSTER NODES.
    set: int | None = None
    slots: str | None = None
    cluster: list[str] | None = None


def write_manifest(directory: str, manifest: Manifest) -> None:
    content = {name: value for name, value in records.dump(manifest).items() if value is not None}
    if not manifest.module_state:
        del content["module_state"]
    fs.write_text(os.path.join(directory, MANIFEST), json.dumps(content, indent=1), 0o600)


def read_manifest(directory: str) -> Manifest:
    with fs.open(os.path.join(directory, MANIFEST), encoding="utf-8") as file:
        return records.load(Manifest, json.load(file), ignore_unknown=True)
