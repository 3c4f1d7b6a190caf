"""The temporary server that loads a backup and serves it on the loopback interface."""

from __future__ import annotations

import contextlib
import os
import re
import socket
from collections.abc import Callable, Iterator, Mapping, Sequence

from ...host import fs, sandbox, secrets, wait
from ...host.errors import ConfigRejected, Failed, Refused
from ...host.findings import Finding
from .. import flavors, modules, runtime, temporary_server
from ..connection import Client, RedisError

DUMP = "dump.rdb"
ADDRESS = "127.0.0.1"
LOAD_SECONDS = 3600
SCAN_COUNT = 1000
# The number of values to compare, and their maximum size in bytes. Reading a larger value would block the server.
SAMPLES, MAX_SAMPLE_BYTES = 200, 1 << 20
CERTIFICATES = ("tls-cert-file", "tls-key-file", "tls-ca-cert-file", "tls-ca-cert-dir")


class TemporaryServer:
    """A context manager that runs a temporary server, as the Redis OS user, on the RDB file in root's `directory`.

    `login` is the (user, password) that the primary uses for replication. `settings` are those of the target server. If
    it replicates over TLS, the temporary server uses the same certificate. `link` is the port to replicate from.
    `module_lines` are the inventory's loadmodule lines. The directory is removed afterwards.
    """

    def __init__(
        self, directory: str, login: tuple[str, str], settings: Mapping[str, str] | None = None, module_lines: str = ""
    ) -> None:
        self.directory, (self._user, self._password), self._module_lines = directory, login, module_lines
        target_settings = settings or {}
        uses_tls = "yes" in (target_settings.get("tls-replication"), target_settings.get("tls-cluster"))
        self._certificates = (
            {name: target_settings[name] for name in CERTIFICATES if target_settings.get(name)} if uses_tls else {}
        )
        self.port = _find_free_port()
        self.link = _find_free_port() if uses_tls else self.port

    def __enter__(self) -> TemporaryServer:
        # The primary replicates from this server, and MIGRATE connects to the cluster's nodes.
        limits = sandbox.Limits(seconds=0, has_network=True)
        launch = temporary_server.Launch(
            flavors.BINARY, flavors.USER, list(self._generate_directives()), self._module_lines, limits
        )
        with contextlib.ExitStack() as stack:
            stack.callback(fs.rmtree, self.directory, ignore_errors=True)
            scratch = stack.enter_context(sandbox.create_scratch_directory(self.directory))
            fs.rename(os.path.join(self.directory, DUMP), os.path.join(scratch, DUMP))
            fs.set_attributes(self.directory, mode=0o711)
            try:
                server = stack.enter_context(temporary_server.run_server(scratch, launch))
                self.client = Client(socket=server.socket, password=self._password or None)
                server.wait_for(self._is_loaded, LOAD_SECONDS)
            except temporary_server.Exited as error:
                # The output quotes the rejected line, which may contain a password.
                output = " ".join(map(secrets.mask_log_line, str(error).splitlines()[-3:]))
                raise Failed(
                    Finding(
                        "RESTORE_TEMPORARY_SERVER_FAILED", f"the temporary server for the backup exited: {output[:300]}"
                    )
                ) from None
            except TimeoutError:
                raise Failed(
                    Finding(
                        "RESTORE_TEMPORARY_SERVER_TIMEOUT",
                        f"the temporary server did not load the backup within {LOAD_SECONDS} s",
                    )
                ) from None
            self._cleanup = stack.pop_all()
        return self

    def __exit__(self, *_: object) -> None:
        self._cleanup.close()

    def _generate_directives(self) -> Iterator[temporary_server.Directive]:
        yield from temporary_server.DATA_DIRECTIVES
        yield from (("port", str(self.port)), ("bind", ADDRESS), ("dbfilename", DUMP), ("databases", "16384"))
        yield from (("repl-diskless-sync", "yes"), ("repl-diskless-sync-delay", "0"), ("repl-timeout", "3600"))
        yield "client-output-buffer-limit", "replica", "0", "0", "0"
        yield from temporary_server.parse_lines(self._module_lines)
        if self._certificates:
            yield from (("tls-port", str(self.link)), ("tls-auth-clients", "no"), ("tls-cluster", "yes"))
            yield from self._certificates.items()
        if self._password:
            yield "requirepass", self._password
        if self._user:
            # Redis 6.0 has no channel rules.
            yield "user", self._user, "on", f">{self._password}", "~*", "+@all"

    def _is_loaded(self) -> bool:
        try:
            return not self.client.info("persistence").is_loading
        except RedisError:
            return False

    def delete_excluded_keys(self, only: Sequence[str], without: Sequence[str]) -> None:
        """Delete keys from the temporary server that holds the backup, so that they are not restored.

        Both arguments are lists of regular expressions:

        * only: keep only the keys that match one of these. An empty list keeps all keys.
        * without: delete the keys that match one of these, even if they also match the first list.
        """
        includes, excludes = ([re.compile(text.encode(), re.DOTALL) for text in texts] for texts in (only, without))
        for number in self.client.info("keyspace").keyspace if includes or excludes else ():
            self.client.execute_command("SELECT", number)
            for page in scan_keys_in_batches(self.client):
                excluded = [
                    key for key in page if _is_key_excluded(key.encode("utf-8", "surrogateescape"), includes, excludes)
                ]
                if excluded:
                    self.client.execute_command("UNLINK", *excluded)
        self.client.execute_command("SELECT", 0)


def require_loaded_modules(module_lines: str, hosts: Mapping[str, str], connect: Callable[[str], Client]) -> None:
    """Raise Refused unless each reachable server has loaded the modules with which the backup is verified.

    `hosts` is {endpoint: inventory host}, and `connect` takes an endpoint. A server without one of the modules would
    discard its data, and then fail to load the backup.
    """
    if not module_lines:
        return
    try:
        needed = modules.parse_loaded(
            temporary_server.parse_settings(module_lines, declared=module_lines)["loadmodule"]
        )
    except ConfigRejected as error:
        raise Refused(
            Finding("REDIS_CONFIG_REJECTED", f"Redis cannot load the modules of the inventory: {error}")
        ) from error
    for endpoint, host in hosts.items():
        with contextlib.suppress(OSError):
            if missing := sorted(needed.keys() - modules.parse_loaded(modules.query_loaded(connect(endpoint))).keys()):
                raise Refused(
                    Finding(
                        "RESTORE_MODULE_NOT_LOADED",
                        f"{host} has not loaded the modules {', '.join(missing)}, which the "
                        "inventory selects and the backup may need; run cistern.core.redis first",
                    )
                )


def has_data(client: Client) -> bool:
    """Whether a server has keys or function libraries."""
    return bool(client.info("keyspace").keys or client.info("memory").is_set("number_of_libraries"))


def persist_data_to_disk(client: Client) -> None:
    """Wait for any AOF rewrite, and save an RDB snapshot if snapshots are enabled.

    Otherwise the server would load the data from before the restore at its next start.
    """
    for _elapsed in wait.poll(LOAD_SECONDS):
        info = client.info("persistence")
        is_busy = info.is_set("aof_rewrite_in_progress") or info.is_set("aof_rewrite_scheduled")
        if not is_busy:
            break
    if is_busy or info.get_text("aof_last_bgrewrite_status", "ok") != "ok":
        raise Failed(Finding("RESTORE_AOF_REWRITE_FAILED", "a server cannot rewrite its append-only file; see its log"))
    if client.execute_command("CONFIG", "GET", "save")[1]:
        runtime.save_snapshot(client)


def sample_keys(source: Client, keys: int) -> Iterator[str]:
    """Yield random keys of moderate size from the selected database, which has `keys` keys."""
    for _each in range(min(SAMPLES, keys)):
        key = source.execute_command("RANDOMKEY")
        if key is None:
            return
        if int(source.execute_command("MEMORY", "USAGE", key) or 0) <= MAX_SAMPLE_BYTES:
            yield key


def has_different_value(source: Client, restored: Client, key: str) -> bool:
    """Whether a restored key differs from the backup, in which it has not expired meanwhile."""
    one, other = (runtime.hash_value(each.execute_command, key) for each in (source, restored))
    return one != other and bool(one) and runtime.hash_value(source.execute_command, key) == one


def _is_key_excluded(key: bytes, includes: list[re.Pattern[bytes]], excludes: list[re.Pattern[bytes]]) -> bool:
    return (bool(includes) and not any(each.fullmatch(key) for each in includes)) or any(
        each.fullmatch(key) for each in excludes
    )


def scan_keys_in_batches(client: Client) -> Iterator[list[str]]:
    """Yield the keys of the selected database in SCAN batches."""
    cursor = "0"
    while True:
        cursor, keys = client.execute_command("SCAN", cursor, "COUNT", SCAN_COUNT)
        yield keys
        if str(cursor) == "0":
            return


def _find_free_port() -> int:
    with socket.socket() as listener:
        listener.bind((ADDRESS, 0))
        return listener.getsockname()[1]
