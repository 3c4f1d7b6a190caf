"""A temporary Redis server that loads a backup. It has a memory limit and listens only on a private Unix socket."""

from __future__ import annotations

import contextlib
import re

from ...host import fs
from ...host.findings import Finding
from ...redis import flavors, modules, temporary_server
from ...redis.connection import LibraryClient, build_resp2_option, query_info, redis
from ..errors import BackupFailed, Damaged
from .manifest import DUMP

BINARY = flavors.LOCAL.format_program_path("server")
# Bytes allowed for the process itself, its buffers and fragmentation. With 16384 databases, an empty Redis 8.8 uses
# 107 MiB of memory and 167 MiB of address space.
OVERHEAD_BYTES = 128 << 20
# Address space allowed for each Redis module. The stacks of its threads count, although they are mostly unused.
MODULE_BYTES = 256 << 20
LOAD_SECONDS = 3600
# The errors of rdbLoadObject() and rdbLoadRioWithLoadingCtx() in src/rdb.c.
MISSING_MODULE = re.compile(r"no matching module (?:type )?'([\w-]+)'")


class TemporaryServer:
    """A context manager that runs a temporary redis-server on the RDB file in a directory."""

    def __init__(
        self, directory: str, memory: int, wanted_modules: modules.Modules, appended: tuple[str, str] | None = None
    ) -> None:
        """Check that the host has enough free memory to load the backup.

        `memory` is the source server's used_memory in bytes. `appended` is (appenddirname, appendfilename) of an AOF to
        load instead of the RDB file.
        """
        self._directory, self.version, self._appended = directory, "", appended
        self._clients: dict[int, LibraryClient] = {}
        self._modules = modules.format_lines(wanted_modules)
        self._limit = memory * 5 // 4 + OVERHEAD_BYTES
        free = _read_available_memory()
        if free < self._limit:
            raise BackupFailed(
                Finding(
                    "BACKUP_MEMORY_LOW",
                    f"loading the backup may need {self._limit >> 20} MiB of memory, but this host "
                    f"has {free >> 20} MiB available",
                )
            )

    def __enter__(self) -> TemporaryServer:
        directives: list[temporary_server.Directive] = [
            *temporary_server.DATA_DIRECTIVES,
            ("dbfilename", DUMP),
            ("databases", "16384"),
        ]
        directives += temporary_server.parse_lines(self._modules)
        if self._appended:
            directory, name = self._appended
            directives += [("appendonly", "yes"), ("appenddirname", directory), ("appendfilename", name)]
            directives += [("auto-aof-rewrite-percentage", "0")]
        data_limit = self._limit * 2 + MODULE_BYTES * len(self._modules.splitlines())
        launch = temporary_server.Launch(BINARY, None, directives, self._modules, memory_bytes=data_limit)
        with contextlib.ExitStack() as stack:
            try:
                self._server = stack.enter_context(temporary_server.run_server(self._directory, launch))
                self._server.wait_for(self._is_loaded, LOAD_SECONDS)
            except temporary_server.Exited as error:
                raise _explain_exit(str(error)) from None
            except TimeoutError:
                raise BackupFailed(
                    Finding(
                        "BACKUP_LOAD_TIMEOUT",
                        f"the temporary Redis server did not load the backup within {LOAD_SECONDS} s",
                    )
                ) from None
            self.version = query_info(self.client(0), "server").version
            self._cleanup = stack.pop_all()
        return self

    def __exit__(self, *_: object) -> None:
        self._cleanup.close()

    def _is_loaded(self) -> bool:
        try:
            return not query_info(self.client(0), "persistence").is_loading
        except redis.RedisError:
            return False

    def client(self, number: int) -> LibraryClient:
        """Return a client for the database with this number."""
        if number not in self._clients:
            # Digests are comparable with those of the source server only if both connections use the same protocol.
            self._clients[number] = redis.Redis(
                unix_socket_path=self._server.socket, db=number, socket_timeout=60, **build_resp2_option(redis)
            )
        return self._clients[number]

    def count_loaded_and_expired_keys(self) -> tuple[int | None, int]:
        """Return how many keys the server loaded from the RDB file, and how many it skipped as expired.

        Before Redis 7.0, which lacks these counters, return (None, 0).
        """
        info = query_info(self.client(0), "persistence")
        loaded = info.get_int("rdb_last_load_keys_loaded") if "rdb_last_load_keys_loaded" in info else None
        return loaded, info.get_int("rdb_last_load_keys_expired", 0)


def _read_available_memory() -> int:
    with fs.open("/proc/meminfo", encoding="utf-8") as file:
        return int(re.findall(r"MemAvailable:\s+(\d+)", file.read())[0]) << 10


def _explain_exit(output: str) -> Damaged:
    if missing := MISSING_MODULE.search(output):
        return Damaged(
            Finding(
                "BACKUP_MODULE_MISSING",
                f"the backup contains data of the Redis module type {missing[1]}, but the "
                "inventory does not load that module; enable redis_packaged_modules or set loadmodule in redis_config, "
                "and run cistern.core.redis",
            )
        )
    return Damaged(
        Finding(
            "BACKUP_LOAD_FAILED",
            f"the temporary Redis server cannot load the backup: {_summarize_log(output)}",
            "See docs/alerts/RedisBackupVerificationFailed.md",
        )
    )


def _summarize_log(output: str) -> str:
    lines = [re.sub(r"^\d+:\w \d+ \w+ \d{4} \S+ \W ", "", line) for line in output.splitlines() if line.strip()]
    return " ".join(lines[-3:])[:300] or "no output"
