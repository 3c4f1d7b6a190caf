"""Apply the steps of a restore. If a step fails before the data is replaced, all changes are rolled back."""

from __future__ import annotations

import functools
import os
import time
import typing

from ...host import fs
from ...host.codes import add_default_error_code
from ...host.errors import Failed, LosesData, Refused
from ...host.findings import Finding
from ...host.quoting import format_extra_variable
from .. import flavors, runtime, topology
from ..connection import RedisError, WrongPassword
from . import observe
from .contract import Have, Want
from .plan import DOWN_AFTER_OFFSET_MS, LAG, MIN_REPLICAS_OFFSET, REPLICAS, describe_step, validate_backup_fits_server
from .server import (
    ADDRESS,
    DUMP,
    TemporaryServer,
    count_keys_by_database,
    has_data,
    persist_data_to_disk,
    require_loaded_modules,
)

ERRORS = (RedisError, WrongPassword, OSError)
# Timeouts in seconds: for a transfer without progress, for the whole transfer, and for a single command.
STALL_TIMEOUT_SECONDS, TOTAL_TIMEOUT_SECONDS, COMMAND_TIMEOUT_SECONDS = 120, 6 * 3600, 120
# The number of values to compare, and their maximum size in bytes. Reading a larger value would block the server.
SAMPLES, MAX_SAMPLE_BYTES = 200, 1 << 20


class Restore:
    """Restores a backup into a running Redis primary. `programs` runs backup jobs; `report` receives progress text."""

    def __init__(self, servers, programs, want: Want, have: Have, report):
        self.servers, self.programs, self.want, self.have, self.report = servers, programs, want, have, report
        self.me = want["deployment"]["me"] or ""
        self.way_back = (have["journal"] or {}).get("way_back", "")
        self.source: typing.Any = None
        # An interrupted restore may already have replaced the data.
        self._loaded = have["journal"] is not None
        self._undo: list = []
        self._clients: dict = {}
        self._backup_keyspace: dict = {}

    def apply_steps(self, steps, check_keys=None):
        """Apply all steps of the restore. On an error, raise Failed with a description of the resulting state.

        `check_keys` receives the key count of the fetched backup before anything changes, and may raise LosesData.
        """
        self._check_keys = check_keys
        self._register_undo_for_interrupted_run()
        try:
            for step in steps:
                self.step = step
                self.apply_step(step)
                self.report(describe_step(step, self.want, self.servers.hosts, self.servers.sentinels))
        except LosesData:
            raise
        except (*ERRORS, Failed, Refused, RuntimeError) as error:
            raise self._handle_failure(add_default_error_code("[RESTORE_FAILED]", error)) from error
        finally:
            if self.source:
                self.source.__exit__()
            self._remove_temporary_files()

    def apply_step(self, step):
        """Call the method that implements this kind of step, and return its result."""
        handlers: dict = {
            "fetch": self.fetch_backup,
            "hold": self.suspend_sentinel_failover,
            "close": self.block_writes,
            "save": self.create_rollback_backup,
            "load": self.load_backup_by_replication,
            "follow": self.wait_for_replicas_and_persist,
            "compare": self.compare_data_with_backup,
            "open": self.unblock_writes,
            "release": self.resume_sentinel_failover,
        }
        return handlers[step["do"]](step)

    def _register_undo_for_interrupted_run(self):
        """Register rollback actions for the temporary settings that an interrupted restore has left behind."""
        min_replicas = int(self.have["settings"][REPLICAS])
        if min_replicas >= MIN_REPLICAS_OFFSET:
            self._undo.append(
                lambda: self.servers.command(self.me, "CONFIG", "SET", REPLICAS, min_replicas % MIN_REPLICAS_OFFSET)
            )
        for endpoint, timeout in self.have["timeout"].items():
            if timeout and timeout >= DOWN_AFTER_OFFSET_MS:
                self._undo.append(
                    functools.partial(self._set_sentinel_down_after, endpoint, timeout % DOWN_AFTER_OFFSET_MS)
                )

    def _handle_failure(self, error):
        host = self.servers.hosts[self.me]
        if self.step["do"] in ("open", "release"):
            return Failed(
                f"{error}. [RESTORE_CLEANUP_INCOMPLETE] The backup was restored. Run playbooks/redis.yml to reset the "
                "temporary settings"
            )
        if self._loaded:
            hint = f" The previous data is in backup {self.way_back}." if self.way_back else ""
            return Failed(
                f"{error}. [RESTORE_INCOMPLETE] {host} rejects writes, and Sentinel failover is suspended. Rerun to "
                f"resume the restore.{hint}"
            )
        failures = self._roll_back()
        if failures:
            return Failed(
                f"{error}. [RESTORE_ROLLBACK_INCOMPLETE] Nothing was restored, and the rollback failed: "
                f"{'; '.join(failures)}"
            )
        return Failed(f"{error}. [RESTORE_ROLLED_BACK] Nothing was restored, and all changes were rolled back")

    def _roll_back(self):
        failures = []
        for undo in reversed(self._undo):
            try:
                undo()
            except ERRORS as error:
                failures.append(str(error))
        if not failures:
            observe.delete_journal(self.programs.state)
        return failures

    def _get_client(self, endpoint):
        """Return a connection with a long timeout. A server is unresponsive while it flushes a large data set."""
        if endpoint not in self._clients:
            self._clients[endpoint] = self.servers.connect(endpoint, COMMAND_TIMEOUT_SECONDS)
        return self._clients[endpoint]

    # -- Preparation

    def fetch_backup(self, _step):
        clients = {host: functools.partial(self._get_client, each) for each, host in self.servers.hosts.items()}
        require_loaded_modules(self.want["modules"], clients)
        path = self.want["snapshot"].get("path")
        if not path:
            self.programs.run_backup_operation(
                "fetch", {**self._build_backup_fetch_request(), "source": self.want["source"]}
            )
            path = os.path.join(self.programs.downloads, DUMP)
        directory = f"{self.programs.state}.restore"
        fs.rmtree(directory, ignore_errors=True)
        fs.makedirs(directory, mode=0o700)
        fs.rename(path, os.path.join(directory, DUMP))
        settings = self.have["settings"]
        login = (settings.get("masteruser", ""), settings.get("masterauth", ""))
        self.source = TemporaryServer(directory, login, settings, self.want["modules"]).__enter__()
        if self._check_keys:
            self._check_keys(sum(count_keys_by_database(self.source.client).values()))
        self.source.delete_excluded_keys(self.want["include_patterns"], self.want["exclude_patterns"])
        self._backup_keyspace = self.source.client.info("keyspace")
        memory = int(self.source.client.info("memory")["used_memory_dataset"])
        validate_backup_fits_server(
            self.have, {"memory": memory, "databases": max(count_keys_by_database(self.source.client), default=0) + 1}
        )

    def _build_backup_fetch_request(self):
        snapshot = self.want["snapshot"]
        return {"from": snapshot["id"], "moment": snapshot.get("moment")}

    def _remove_temporary_files(self):
        for path in (self.programs.downloads, f"{self.programs.state}.restore"):
            fs.rmtree(path, ignore_errors=True)

    # -- Suspending failover and writes

    def suspend_sentinel_failover(self, step):
        original = self.have["timeout"][step["endpoint"]] or 0
        self._undo.append(lambda: self._set_sentinel_down_after(step["endpoint"], original))
        self._set_sentinel_down_after(step["endpoint"], original + DOWN_AFTER_OFFSET_MS)

    def resume_sentinel_failover(self, step):
        self._set_sentinel_down_after(step["endpoint"], step["to"])

    def _set_sentinel_down_after(self, endpoint, value):
        name = topology.get_monitor_name(self.servers.deployment)
        if value < DOWN_AFTER_OFFSET_MS:
            observe.wait_for_primary_role(self.servers, endpoint)
        self.servers.run_sentinel_command(endpoint, "SET", name, "down-after-milliseconds", value)

    def block_writes(self, step):
        original = self.have["settings"][REPLICAS]
        self._undo.append(lambda: self.servers.command(self.me, "CONFIG", "SET", REPLICAS, original))
        if int(self.have["settings"][LAG]) == 0:  # A lag of 0 disables min-replicas-to-write.
            raise Refused(
                Finding(
                    "RESTORE_CANNOT_BLOCK_WRITES",
                    f"Cannot block writes during the restore because {LAG} is 0; set it to a positive value",
                )
            )
        self.servers.command(self.me, "CONFIG", "SET", REPLICAS, step["to"])

    def unblock_writes(self, step):
        # New writes follow, so a later restore must take its own rollback backup.
        observe.delete_journal(self.programs.state)
        # A role change may have written the temporary value to redis.conf.
        self.servers.execute_transaction(self.me, ["CONFIG", "SET", REPLICAS, step["to"]], ["CONFIG", "REWRITE"])

    # -- Replacing the data

    def create_rollback_backup(self, _step):
        client = self._get_client(self.me)
        if has_data(client):
            saved = self._back_up_current_data(client)
            self.way_back = self.way_back or saved
            option = format_extra_variable("redis_restore_to", saved)
            self.report(f"[RESTORE_ROLLBACK_POINT] to undo this restore, use {option}")
        observe.write_journal(self.programs.state, {"snapshot": self.want["snapshot"]["id"], "way_back": self.way_back})

    def _back_up_current_data(self, client):
        """Back up the server's current data to the repository, and return the backup ID."""
        settings = self.have["settings"]
        path = os.path.join(settings["dir"], settings["dbfilename"])
        existed = fs.exists(path)
        runtime.save_snapshot(client)
        # The server has reported the path.
        with fs.as_user(flavors.USER):
            snapshot = fs.open(path, "rb")
        with snapshot:
            self.programs.copy_into_state_directory(snapshot, f"copy/{DUMP}")
        if not existed and not settings.get("save"):
            with fs.as_user(flavors.USER):
                fs.unlink(path)  # A server without persistence would load this file at its next start.
        return self.programs.run_backup_operation("store")["id"]

    def load_backup_by_replication(self, _step):
        client, source = self._get_client(self.me), self.source.client
        original_id = _read_replication_id(client)
        # Register the undo action first, in case the command succeeds but its reply is lost.
        self._undo.append(lambda: self.servers.command(self.me, "REPLICAOF", "NO", "ONE"))
        client.execute_command("REPLICAOF", ADDRESS, self.source.link)
        last_progress_time, last_progress, deadline = time.monotonic(), None, time.monotonic() + TOTAL_TIMEOUT_SECONDS
        while True:
            state = client.info()
            if state["role"] != "slave" or state.get("master_port") != self.source.link:
                raise Failed(
                    Finding(
                        "RESTORE_ROLE_CHANGED",
                        f"{self.servers.hosts[self.me]} was restarted, or another client changed its role",
                    )
                )
            # A rollback is possible until the server flushes its data.
            self._loaded = self._loaded or bool(int(state.get("loading", 0))) or state["master_replid"] != original_id
            # Read the source's replication ID each time: it can change when the first replica connects.
            if state["master_link_status"] == "up" and state["master_replid"] == _read_replication_id(source):
                break
            progress = (
                state.get("master_sync_read_bytes"),
                state.get("loading_loaded_bytes"),
                state["master_link_status"],
            )
            last_progress_time, last_progress = (
                (time.monotonic(), progress) if progress != last_progress else (last_progress_time, last_progress)
            )
            if time.monotonic() - last_progress_time > STALL_TIMEOUT_SECONDS or time.monotonic() > deadline:
                raise Failed(
                    Finding(
                        "RESTORE_LOAD_STALLED",
                        f"{self.servers.hosts[self.me]} is making no progress loading the backup; see its log",
                    )
                )
            time.sleep(0.05)
        self._loaded = True
        client.execute_command("REPLICAOF", "NO", "ONE")

    def wait_for_replicas_and_persist(self, _step):
        deployment = self.servers.deployment
        topology.wait_until_replicas_in_sync(
            self.servers.query_deployment_state, {**deployment, "me": None}, self.me, TOTAL_TIMEOUT_SECONDS
        )
        for endpoint in self.servers.hosts:
            persist_data_to_disk(self._get_client(endpoint))

    def compare_data_with_backup(self, _step):
        for endpoint, host in self.servers.hosts.items():
            key_counts = count_keys_by_database(self._get_client(endpoint))
            for name in {*(f"db{number}" for number in key_counts), *self._backup_keyspace}:
                expected, number = self._backup_keyspace.get(name, {"keys": 0, "expires": 0}), int(name[2:])
                # Keys with a TTL may have expired, at different times on each server.
                missing = expected["keys"] - key_counts.get(number, 0)
                if not 0 <= missing <= expected["expires"]:
                    counts = (
                        f"{key_counts.get(number, 0)} keys in database {number}, but the backup has {expected['keys']}"
                    )
                    raise Failed(
                        Finding(
                            "RESTORE_KEY_COUNT_MISMATCH",
                            f"the key count is wrong after the restore: {host} has {counts}",
                        )
                    )
        self._compare_sampled_values_with_backup()

    def _compare_sampled_values_with_backup(self):
        client, source = self._get_client(self.me), self.source.client
        for number, keys in count_keys_by_database(source).items():
            for each in (client, source):
                each.execute_command("SELECT", number)
            for _each in range(min(SAMPLES, keys)):
                key = source.execute_command("RANDOMKEY")
                if key is None:
                    break
                if int(source.execute_command("MEMORY", "USAGE", key) or 0) > MAX_SAMPLE_BYTES:
                    continue
                one, other = (runtime.hash_value(each.execute_command, key) for each in (source, client))
                if one != other and one and runtime.hash_value(source.execute_command, key) == one:
                    raise Failed(
                        Finding(
                            "RESTORE_VALUE_MISMATCH", f"the value of {key} in database {number} differs from the backup"
                        )
                    )
            for each in (client, source):
                each.execute_command("SELECT", 0)


def _read_replication_id(client):
    """Return a server's replication ID (master_replid), which identifies its data set."""
    return client.info("replication")["master_replid"]
