"""Take the steps of a restore into a cluster. Users may write again where a step fails before the data is another."""

from __future__ import annotations

import os
import shutil
import time
import typing

from ansible_collections.cistern.core.plugins.module_utils.host.codes import with_default
from ansible_collections.cistern.core.plugins.module_utils.host.errors import Failed, LosesData, Refused
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster import shape
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.observe import ERRORS, Nodes
from ansible_collections.cistern.core.plugins.module_utils.redis.restore import observe as restore_observe
from ansible_collections.cistern.core.plugins.module_utils.redis.restore.server import DUMP, Source, has_data, persist
from ansible_collections.cistern.core.plugins.module_utils.redis.restore.shards import users
from ansible_collections.cistern.core.plugins.module_utils.redis.restore.shards.contract import Have, Journal, Want
from ansible_collections.cistern.core.plugins.module_utils.redis.restore.shards.plan import describe, fits, parts
from ansible_collections.cistern.core.plugins.module_utils.redis.restore.shards.send import Sender

# Seconds that replicas may take to have what was sent.
FOLLOW = 3600


class Restore:
    """A restore at work: `programs` are the units of the backups, `report` gets each step that was taken."""

    def __init__(self, nodes: Nodes, programs, want: Want, have: Have, report):
        self.nodes, self.programs, self.want, self.have, self.report = nodes, programs, want, have, report
        self.journal: Journal = have["journal"] or {}
        self._folder = f"{programs.state}.restore"
        # one that has begun may have replaced the data
        self._replaced = "snapshot" in self.journal
        self._door: typing.Any = None
        self._sender: typing.Any = None
        self._sent, self._expires = 0, 0

    @property
    def way_back(self):
        return self.journal.get("way_back", "")

    def take(self, steps, check_keys=None):
        """Take all of them; raises Failed with what is left where one fails. For `check_keys`, see ../apply.py."""
        self._check_keys = check_keys
        try:
            for step in steps:
                getattr(self, step["do"])(step)
                self.report(describe(step, self.want))
        except LosesData:
            raise
        except (*ERRORS, Failed, Refused, RuntimeError) as error:
            raise self._failed(error) from error
        finally:
            shutil.rmtree(self._folder, ignore_errors=True)

    def _failed(self, cause):
        error = with_default("[RESTORE_FAILED]", cause)
        if self._replaced:
            back = f" The data of before is backup {self.way_back}." if self.way_back else ""
            return Failed(
                f"{error}. [RESTORE_INCOMPLETE] Users of {self.want['name']} may not write: run this again, which goes "
                f"on.{back}"
            )
        try:
            if self._door or "users" in self.journal:
                self.open({})
        except ERRORS as left:
            return Failed(
                f"{error}. [RESTORE_ROLLBACK_INCOMPLETE] Nothing was restored, but users may not write yet ({left}): "
                "run this again"
            )
        return Failed(f"{error}. [RESTORE_ROLLED_BACK] Nothing was restored, and all is as it was")

    def _path(self, number):
        return os.path.join(self._folder, str(number))

    def fetch(self, _step):
        """Bring all parts here before anything is touched; each is proven by the program that fetches it."""
        snapshot, memory, keys = self.want["snapshot"], [], 0
        shutil.rmtree(self._folder, ignore_errors=True)
        for number, part in enumerate(parts(snapshot)):
            which = {"part": part["was"]} if "parts" in snapshot else {}
            meant = {"from": snapshot["id"], "moment": snapshot.get("moment"), "source": self.want["source"], **which}
            found = self.programs.run("fetch", meant)
            if set(found["databases"]) - {0}:
                raise Refused(
                    "[RESTORE_MULTIPLE_DATABASES] the backup has keys in other databases than 0, and a cluster has no "
                    "others"
                )
            os.makedirs(self._path(number), mode=0o700)
            os.rename(os.path.join(found["folder"], DUMP), os.path.join(self._path(number), DUMP))
            shutil.rmtree(found["folder"], ignore_errors=True)
            memory.append(found["memory"])
            keys += found["keys"]
        if self._check_keys:
            self._check_keys(keys)
        if not (self.want["only"] or self.want["without"]):
            fits(self.want, self.have, memory)

    def close(self, _step):
        # while users still may write, and nothing is gone
        Sender(self.nodes, "").serving()
        present = {endpoint: users.present(self.nodes, endpoint) for endpoint in shape.answering(self.nodes.observe())}
        # of a node that was closed before, the journal knows how its users were
        self.journal["users"] = {**present, **self.journal.get("users", {})}
        restore_observe.write(self.programs.state, self.journal)
        self._door = users.Door(self.nodes, self.journal["users"])
        self._door.close()
        self._sender = Sender(self.nodes, self._door.password)

    def save(self, _step):
        if any(has_data(self.nodes.client(each)) for each in set(self._sender.serving())):
            saved = self.programs.run("save")["id"]
            self.journal.setdefault("way_back", saved)
            self.report(f"[RESTORE_ROLLBACK_BACKUP] the way back: -e redis_restore_from={saved}")
        self.journal["snapshot"] = self.want["snapshot"]["id"]
        restore_observe.write(self.programs.state, self.journal)

    def empty(self, _step):
        self._replaced = True
        self._sender.empty()

    def send(self, step):
        part = parts(self.want["snapshot"])[step["part"]]
        with Source(self._path(step["part"]), ("", self._door.password), self.have["settings"]) as source:
            source.leave_out(self.want["only"], self.want["without"])
            self._expires += source.client.info("keyspace").get("db0", {}).get("expires", 0)
            if conflict := self._sender.functions(source.client, "REPLACE" if step["part"] else "FLUSH"):
                self.report(
                    f"[RESTORE_FUNCTION_CONFLICT] The function libraries of {part.get('host')} conflict with those of "
                    f"another shard and were not restored ({conflict}). Load them with FUNCTION LOAD."
                )
            self._sent += self._sender.send(source.client, part["slots"])
            self._sender.compare(source.client, part["slots"])

    def compare(self, _step):
        self._follow()
        lacks = self._sent - self._sender.keys()
        # keys expire meanwhile
        if not 0 <= lacks <= self._expires:
            raise Failed(
                f"[RESTORE_KEY_COUNT_MISMATCH] {self.want['name']} has {self._sent - lacks} keys, and {self._sent} "
                "were sent"
            )
        for endpoint in shape.answering(self.nodes.observe()):
            persist(self.nodes.client(endpoint))

    def _follow(self):
        """Wait until the replicas that answer have what was sent."""
        until = time.monotonic() + FOLLOW
        while True:
            views = shape.answering(self.nodes.observe())
            replicas = [each for each, view in views.items() if view["knows"][view["id"]]["of"]]
            behind = [each for each in replicas if views[each]["syncs"] or not views[each]["linked"]]
            if not behind:
                return
            if time.monotonic() > until:
                raise Failed(
                    f"[RESTORE_REPLICA_SYNC_TIMEOUT] {self.nodes.hosts[behind[0]]} does not get the data of its "
                    "primary; its log says why"
                )
            time.sleep(0.5)

    def open(self, _step):
        for endpoint in (self._door or users.Door(self.nodes, self.journal["users"])).open():
            host = self.nodes.hosts.get(endpoint, endpoint)
            self.report(
                f"[RESTORE_NODE_STILL_READ_ONLY] note: {host} does not answer, and lets no user write until it is "
                "restarted"
            )
        restore_observe.forget(self.programs.state)
