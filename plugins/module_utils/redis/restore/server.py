"""The temporary server that loads a backup and serves it on the loopback interface."""

import contextlib
import os
import re
import socket
import time

from ...host import fs, sandbox, secrets
from ...host.errors import ConfigRejected, Failed, Refused
from ...host.findings import Finding
from .. import flavors, modules, runtime, temporary_server
from ..connection import Client, RedisError

DUMP = "dump.rdb"
ADDRESS = "127.0.0.1"
LOAD_SECONDS = 3600
SCAN_COUNT = 1000
CERTIFICATES = ("tls-cert-file", "tls-key-file", "tls-ca-cert-file", "tls-ca-cert-dir")


class TemporaryServer:
    """A context manager that runs a temporary server, as the Redis OS user, on the RDB file in root's `directory`.

    `login` is the (user, password) that the primary uses for replication. `settings` are those of the target server. If
    it replicates over TLS, the temporary server uses the same certificate. `link` is the port to replicate from.
    `module_lines` are the inventory's loadmodule lines. The directory is removed afterwards.
    """

    def __init__(self, directory, login, settings=None, module_lines=""):
        self.directory, (self._user, self._password), self._module_lines = directory, login, module_lines
        target_settings = settings or {}
        uses_tls = "yes" in (target_settings.get("tls-replication"), target_settings.get("tls-cluster"))
        self._certificates = (
            {name: target_settings[name] for name in CERTIFICATES if target_settings.get(name)} if uses_tls else {}
        )
        self.port = _find_free_port()
        self.link = _find_free_port() if uses_tls else self.port

    def __enter__(self):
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

    def __exit__(self, *_):
        self._cleanup.close()

    def _generate_directives(self):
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

    def _is_loaded(self):
        try:
            return not int(self.client.info("persistence")["loading"])
        except RedisError:
            return False

    def delete_excluded_keys(self, only, without):
        """Delete keys from the temporary server that holds the backup, so that they are not restored.

        Both arguments are lists of regular expressions:

        * only: keep only the keys that match one of these. An empty list keeps all keys.
        * without: delete the keys that match one of these, even if they also match the first list.
        """
        includes, excludes = ([re.compile(text.encode(), re.DOTALL) for text in texts] for texts in (only, without))
        for number in count_keys_by_database(self.client) if includes or excludes else ():
            self.client.execute_command("SELECT", number)
            for page in scan_keys_in_batches(self.client):
                excluded = [
                    key for key in page if _is_key_excluded(key.encode("utf-8", "surrogateescape"), includes, excludes)
                ]
                if excluded:
                    self.client.execute_command("UNLINK", *excluded)
        self.client.execute_command("SELECT", 0)


def require_loaded_modules(module_lines: str, clients: dict) -> None:
    """Raise Refused unless each reachable server has loaded the modules with which the backup is verified.

    `clients` is {inventory host: a function that connects to its server}. A server without one of the modules would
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
    for host, connect in clients.items():
        with contextlib.suppress(OSError):
            if missing := sorted(needed.keys() - modules.parse_loaded(modules.query_loaded(connect())).keys()):
                raise Refused(
                    Finding(
                        "RESTORE_MODULE_NOT_LOADED",
                        f"{host} has not loaded the modules {', '.join(missing)}, which the "
                        "inventory selects and the backup may need; run cistern.core.redis first",
                    )
                )


def count_keys_by_database(client):
    """Return {database number: key count} for the non-empty databases."""
    return {int(name[2:]): stats["keys"] for name, stats in client.info("keyspace").items() if name.startswith("db")}


def has_data(client):
    """Whether a server has keys or function libraries."""
    return bool(count_keys_by_database(client) or client.info("memory").get("number_of_libraries"))


def persist_data_to_disk(client):
    """Wait for any AOF rewrite, and save an RDB snapshot if snapshots are enabled.

    Otherwise the server would load the data from before the restore at its next start.
    """
    until = time.monotonic() + LOAD_SECONDS
    while True:
        state = client.info("persistence")
        busy = [name for name in ("aof_rewrite_in_progress", "aof_rewrite_scheduled") if int(state.get(name, 0))]
        if not busy and state.get("aof_last_bgrewrite_status", "ok") == "ok":
            break
        if time.monotonic() > until or not busy:
            raise Failed(
                Finding("RESTORE_AOF_REWRITE_FAILED", "a server cannot rewrite its append-only file; see its log")
            )
        time.sleep(0.1)
    if client.execute_command("CONFIG", "GET", "save")[1]:
        runtime.save_snapshot(client)


def _is_key_excluded(key, includes, excludes):
    return (includes and not any(each.fullmatch(key) for each in includes)) or any(
        each.fullmatch(key) for each in excludes
    )


def scan_keys_in_batches(client):
    """Yield the keys of the selected database in SCAN batches."""
    cursor = "0"
    while True:
        cursor, keys = client.execute_command("SCAN", cursor, "COUNT", SCAN_COUNT)
        yield keys
        if str(cursor) == "0":
            return


def _find_free_port():
    with socket.socket() as listener:
        listener.bind((ADDRESS, 0))
        return listener.getsockname()[1]
