"""Apply the steps of a cluster restore. If a step fails before the data is replaced, writes are allowed again."""

from __future__ import annotations

import functools
import os
import time
import typing

from ....host import fs
from ....host.codes import add_default_error_code
from ....host.errors import Failed, LosesData, Refused
from ....host.findings import Finding
from ....host.quoting import format_extra_variable
from ...cluster import cluster_state
from ...cluster.observe import ERRORS, Nodes
from .. import observe
from ..server import DUMP, TemporaryServer, has_data, persist_data_to_disk, require_loaded_modules
from . import users
from .contract import Have, Journal, Want
from .plan import describe_step, list_shard_backups, plan_cluster_restore, validate_backup_fits_maxmemory
from .send import Sender

# Seconds to wait for the replicas to synchronize.
REPLICA_SYNC_TIMEOUT_SECONDS = 3600


class Restore:
    """Restores a backup into a running Redis Cluster. `programs` runs backup jobs; `report` receives progress text."""

    def __init__(self, nodes: Nodes, programs, want: Want, have: Have, report):
        self.nodes, self.programs, self.want, self.have, self.report = nodes, programs, want, have, report
        self.journal: Journal = have["journal"] or {}
        self._directory = f"{programs.state}.restore"
        # An interrupted restore may already have replaced the data.
        self._replaced = "snapshot" in self.journal
        self._write_block: typing.Any = None
        self._sender: typing.Any = None
        self._sent, self._expires = 0, 0

    @property
    def way_back(self):
        return self.journal.get("way_back", "")

    def apply_steps(self, steps, check_keys=None):
        """Apply all steps of the cluster restore. On an error, raise Failed with a description of the resulting state.

        `check_keys` is called with the backup's key count before anything changes, and may raise LosesData.
        """
        self._check_keys = check_keys
        try:
            for step in steps:
                self.apply_step(step)
                self.report(describe_step(step, self.want))
        except LosesData:
            raise
        except (*ERRORS, Failed, Refused, RuntimeError) as error:
            raise self._handle_failure(error) from error
        finally:
            fs.rmtree(self._directory, ignore_errors=True)

    def apply_step(self, step):
        """Call the method that implements this kind of step, and return its result."""
        handlers: dict = {
            "fetch": self.fetch_backup,
            "close": self.block_writes,
            "save": self.create_rollback_backup,
            "empty": self.delete_all_cluster_keys,
            "send": self.copy_shard_backup_to_cluster,
            "compare": self.compare_data_with_backup,
            "open": self.unblock_writes,
        }
        return handlers[step["do"]](step)

    def _handle_failure(self, cause):
        error = add_default_error_code("[RESTORE_FAILED]", cause)
        if self._replaced:
            hint = f" The previous data is in backup {self.way_back}." if self.way_back else ""
            return Failed(
                f"{error}. [RESTORE_INCOMPLETE] Writes to {self.want['name']} are blocked. Rerun to resume the "
                f"restore.{hint}"
            )
        try:
            if self._write_block or "users" in self.journal:
                self.unblock_writes({})
        except ERRORS as rollback_error:
            return Failed(
                f"{error}. [RESTORE_ROLLBACK_INCOMPLETE] Nothing was restored, but writes are still blocked "
                f"({rollback_error}). Rerun the restore"
            )
        return Failed(f"{error}. [RESTORE_ROLLED_BACK] Nothing was restored, and all changes were rolled back")

    def _get_shard_path(self, number):
        return os.path.join(self._directory, str(number))

    def fetch_backup(self, _step):
        """Download and verify the backup of every shard, before anything in the cluster is changed."""
        snapshot, memory, keys = self.want["snapshot"], [], 0
        clients = {host: functools.partial(self.nodes.client, each) for each, host in self.nodes.hosts.items()}
        require_loaded_modules(self.want["modules"], clients)
        fs.rmtree(self._directory, ignore_errors=True)
        for number, part in enumerate(list_shard_backups(snapshot)):
            part_selector = {"part": part["was"]} if "parts" in snapshot else {}
            request = {
                "from": snapshot["id"],
                "moment": snapshot.get("moment"),
                "source": self.want["source"],
                **part_selector,
            }
            found = self.programs.run_backup_operation("fetch", request)
            if set(found["databases"]) - {0}:
                raise Refused(
                    Finding(
                        "RESTORE_MULTIPLE_DATABASES",
                        "the backup has keys outside database 0, which a cluster does not support",
                    )
                )
            if found["module_state"]:
                # Only the downloaded file shows this risk, so the guard must check the plan again.
                with_state = {**snapshot, "module_state": found["module_state"]}
                plan_cluster_restore({**self.want, "snapshot": with_state}, self.have)
            fs.makedirs(self._get_shard_path(number), mode=0o700)
            fs.rename(os.path.join(self.programs.downloads, DUMP), os.path.join(self._get_shard_path(number), DUMP))
            fs.rmtree(self.programs.downloads, ignore_errors=True)
            memory.append(found["memory"])
            keys += found["keys"]
        if self._check_keys:
            self._check_keys(keys)
        if not (self.want["include_patterns"] or self.want["exclude_patterns"]):
            validate_backup_fits_maxmemory(self.want, self.have, memory)

    def block_writes(self, _step):
        # Check slot coverage before blocking writes or deleting data.
        Sender(self.nodes, "").list_slot_owners()
        present = {
            endpoint: users.read_user_rules(self.nodes, endpoint)
            for endpoint in cluster_state.select_reachable_nodes(self.nodes.query_all_nodes())
        }
        # For nodes that an interrupted run has blocked, the journal has the original rules.
        self.journal["users"] = {**present, **self.journal.get("users", {})}
        observe.write_journal(self.programs.state, self.journal)
        self._write_block = users.WriteBlock(self.nodes, self.journal["users"])
        self._write_block.revoke_write_permissions()
        self._sender = Sender(self.nodes, self._write_block.password)

    def create_rollback_backup(self, _step):
        if any(has_data(self.nodes.client(each)) for each in set(self._sender.list_slot_owners())):
            saved = self.programs.run_backup_operation("save")["id"]
            self.journal.setdefault("way_back", saved)
            option = format_extra_variable("redis_restore_to", saved)
            self.report(f"[RESTORE_ROLLBACK_BACKUP] to undo this restore, use {option}")
        self.journal["snapshot"] = self.want["snapshot"]["id"]
        observe.write_journal(self.programs.state, self.journal)

    def delete_all_cluster_keys(self, _step):
        self._replaced = True
        self._sender.flush_all_primaries()

    def copy_shard_backup_to_cluster(self, step):
        part = list_shard_backups(self.want["snapshot"])[step["part"]]
        with TemporaryServer(
            self._get_shard_path(step["part"]),
            ("", self._write_block.password),
            self.have["settings"],
            self.want["modules"],
        ) as source:
            source.delete_excluded_keys(self.want["include_patterns"], self.want["exclude_patterns"])
            self._expires += source.client.info("keyspace").get("db0", {}).get("expires", 0)
            if conflict := self._sender.copy_functions(source.client, "REPLACE" if step["part"] else "FLUSH"):
                self.report(
                    f"[RESTORE_FUNCTION_CONFLICT] The function libraries in the backup of {part.get('host')} conflict "
                    f"with those in the backup of another shard and were not restored ({conflict}). Load them with "
                    "FUNCTION LOAD."
                )
            self._sent += self._sender.copy_keys_to_cluster(source.client, part["slots"])
            self._sender.compare_sampled_values_with_backup(source.client, part["slots"])

    def compare_data_with_backup(self, _step):
        self._wait_for_replicas()
        missing = self._sent - self._sender.count_keys()
        # Keys with a TTL may have expired.
        if not 0 <= missing <= self._expires:
            raise Failed(
                Finding(
                    "RESTORE_KEY_COUNT_MISMATCH",
                    f"{self.want['name']} has {self._sent - missing} keys after the restore, "
                    f"but {self._sent} keys were sent to it from the backup",
                )
            )
        for endpoint in cluster_state.select_reachable_nodes(self.nodes.query_all_nodes()):
            persist_data_to_disk(self.nodes.client(endpoint))

    def _wait_for_replicas(self):
        """Wait until all reachable replicas have synchronized."""
        until = time.monotonic() + REPLICA_SYNC_TIMEOUT_SECONDS
        while True:
            views = cluster_state.select_reachable_nodes(self.nodes.query_all_nodes())
            replicas = [each for each, view in views.items() if view["knows"][view["id"]]["of"]]
            behind = [each for each in replicas if views[each]["syncs"] or not views[each]["linked"]]
            if not behind:
                return
            if time.monotonic() > until:
                raise Failed(
                    Finding(
                        "RESTORE_REPLICA_SYNC_TIMEOUT",
                        f"{self.nodes.hosts[behind[0]]} has not synchronized with its primary; see its log",
                    )
                )
            time.sleep(0.5)

    def unblock_writes(self, _step):
        for endpoint in (
            self._write_block or users.WriteBlock(self.nodes, self.journal["users"])
        ).restore_write_permissions():
            host = self.nodes.hosts.get(endpoint, endpoint)
            self.report(
                f"[RESTORE_NODE_STILL_READ_ONLY] {host} is unreachable, and will reject writes until it is restarted"
            )
        observe.delete_journal(self.programs.state)
