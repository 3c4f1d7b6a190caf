"""Take the steps of a restore. What was changed is put back where a step fails before the data is another."""

from __future__ import annotations

import functools
import os
import shutil
import time
import typing

from ansible_collections.cistern.core.plugins.module_utils.host.codes import with_default
from ansible_collections.cistern.core.plugins.module_utils.host.errors import Failed, LosesData, Refused
from ansible_collections.cistern.core.plugins.module_utils.redis import client as redis_server
from ansible_collections.cistern.core.plugins.module_utils.redis import topology as redis_topology
from ansible_collections.cistern.core.plugins.module_utils.redis import value
from ansible_collections.cistern.core.plugins.module_utils.redis.restore import observe as restore_observe
from ansible_collections.cistern.core.plugins.module_utils.redis.restore.contract import Have, Want
from ansible_collections.cistern.core.plugins.module_utils.redis.restore.plan import (
    LAG,
    MARK,
    PATIENCE,
    REPLICAS,
    describe,
    fits,
)
from ansible_collections.cistern.core.plugins.module_utils.redis.restore.server import (
    ADDRESS,
    DUMP,
    Source,
    has_data,
    keyspace,
    persist,
)

ERRORS = (redis_server.RedisError, redis_server.WrongPassword, OSError)
# Seconds: a transfer that does not move for so long has ended; what a large data set takes in all.
STALLED, ALL, PATIENT = 120, 6 * 3600, 120
# Values that are compared; a larger one would keep the server busy for longer than anybody should notice.
SAMPLES, LARGEST = 200, 1 << 20


class Restore:
    """A restore at work: `programs` are the units of the backups, `report` gets each step that was taken."""

    def __init__(self, servers, programs, want: Want, have: Have, report):
        self.servers, self.programs, self.want, self.have, self.report = servers, programs, want, have, report
        self.me = want["deployment"]["me"] or ""
        self.way_back = (have["journal"] or {}).get("way_back", "")
        self.source: typing.Any = None
        # one that has begun may have replaced the data
        self._loaded = have["journal"] is not None
        self._undo: list = []
        self._clients: dict = {}
        self._had: dict = {}

    def take(self, steps, check_keys=None):
        """Take all of them; raises Failed with what is left where one fails.

        `check_keys` receives the key count of the fetched backup before anything changes, and may raise LosesData.
        """
        self._check_keys = check_keys
        self._undo_killed()
        try:
            for step in steps:
                self.step = step
                getattr(self, step["do"])(step)
                self.report(describe(step, self.want, self.servers.hosts, self.servers.sentinels))
        except LosesData:
            raise
        except (*ERRORS, Failed, Refused, RuntimeError) as error:
            raise self._failed(with_default("[RESTORE_FAILED]", error)) from error
        finally:
            if self.source:
                self.source.__exit__()
            self._clear()

    def _undo_killed(self):
        """Have what a run that was killed before it saved has left put back too, where this one fails."""
        closed = int(self.have["settings"][REPLICAS])
        if closed >= MARK:
            self._undo.append(lambda: self.servers.command(self.me, "CONFIG", "SET", REPLICAS, closed % MARK))
        for endpoint, patience in self.have["patience"].items():
            if patience and patience >= PATIENCE:
                self._undo.append(functools.partial(self._set_patience, endpoint, patience % PATIENCE))

    def _failed(self, error):
        host = self.servers.hosts[self.me]
        if self.step["do"] in ("open", "release"):
            return Failed(
                f"{error}. [RESTORE_CLEANUP_INCOMPLETE] The backup is restored; run playbooks/redis.yml, "
                "which sets back what is left"
            )
        if self._loaded:
            back = f" The data of before is backup {self.way_back}." if self.way_back else ""
            return Failed(
                f"{error}. [RESTORE_INCOMPLETE] {host} takes no writes, and no Sentinel fails over: "
                f"run this again, which goes on.{back}"
            )
        left = self._put_back()
        if left:
            return Failed(f"{error}. [RESTORE_ROLLBACK_INCOMPLETE] Nothing was restored, but: {'; '.join(left)}")
        return Failed(f"{error}. [RESTORE_ROLLED_BACK] Nothing was restored, and all is as it was")

    def _put_back(self):
        left = []
        for undo in reversed(self._undo):
            try:
                undo()
            except ERRORS as error:
                left.append(str(error))
        if not left:
            restore_observe.forget(self.programs.state)
        return left

    def _client(self, endpoint):
        """Return a connection that is patient: a server that drops a large data set answers nobody meanwhile."""
        if endpoint not in self._clients:
            self._clients[endpoint] = self.servers.connect(endpoint, PATIENT)
        return self._clients[endpoint]

    # -- before anything is touched

    def fetch(self, _step):
        path = self.want["snapshot"].get("path")
        if not path:
            found = self.programs.run("fetch", {**self._meant(), "source": self.want["source"]})
            path = os.path.join(found["folder"], DUMP)
        folder = f"{self.programs.state}.restore"
        shutil.rmtree(folder, ignore_errors=True)
        os.makedirs(folder, mode=0o700)
        os.rename(path, os.path.join(folder, DUMP))
        settings = self.have["settings"]
        login = (settings.get("masteruser", ""), settings.get("masterauth", ""))
        self.source = Source(folder, login, settings).__enter__()
        if self._check_keys:
            self._check_keys(sum(keyspace(self.source.client).values()))
        self.source.leave_out(self.want["only"], self.want["without"])
        self._had = self.source.client.info("keyspace")
        memory = int(self.source.client.info("memory")["used_memory_dataset"])
        fits(self.have, {"memory": memory, "databases": max(keyspace(self.source.client), default=0) + 1})

    def _meant(self):
        snapshot = self.want["snapshot"]
        return {"from": snapshot["id"], "moment": snapshot.get("moment")}

    def _clear(self):
        for path in (os.path.join(self.programs.state, "restore"), f"{self.programs.state}.restore"):
            shutil.rmtree(path, ignore_errors=True)

    # -- nobody acts but we

    def hold(self, step):
        was = self.have["patience"][step["endpoint"]] or 0
        self._undo.append(lambda: self._set_patience(step["endpoint"], was))
        self._set_patience(step["endpoint"], was + PATIENCE)

    def release(self, step):
        self._set_patience(step["endpoint"], step["to"])

    def _set_patience(self, endpoint, value):
        name = redis_topology.monitor_name(self.servers.deployment)
        if value < PATIENCE:
            restore_observe.wait_seen(self.servers, endpoint)
        self.servers.sentinel(endpoint, "SET", name, "down-after-milliseconds", value)

    def close(self, step):
        was = self.have["settings"][REPLICAS]
        self._undo.append(lambda: self.servers.command(self.me, "CONFIG", "SET", REPLICAS, was))
        if int(self.have["settings"][LAG]) == 0:  # which would switch the rule off
            raise Refused(
                f"[RESTORE_CANNOT_BLOCK_WRITES] {LAG} is 0, and writes could not be refused; write another one"
            )
        self.servers.command(self.me, "CONFIG", "SET", REPLICAS, step["to"])

    def open(self, step):
        # from here on there is new data, for which the way back of another run would be none
        restore_observe.forget(self.programs.state)
        # a server that changed its part may have written the value into its file
        self.servers.together(self.me, ["CONFIG", "SET", REPLICAS, step["to"]], ["CONFIG", "REWRITE"])

    # -- the data

    def save(self, _step):
        client = self._client(self.me)
        if has_data(client):
            saved = self._saved(client)
            self.way_back = self.way_back or saved
            self.report(f"[RESTORE_ROLLBACK_POINT] the way back: -e redis_restore_from={saved}")
        restore_observe.write(self.programs.state, {"snapshot": self.want["snapshot"]["id"], "way_back": self.way_back})

    def _saved(self, client):
        """Have the server write its data, put it into the repository, and return the id of that backup."""
        settings = self.have["settings"]
        path = os.path.join(settings["dir"], settings["dbfilename"])
        was_there = os.path.exists(path)
        redis_server.save(client)
        self.programs.copy(path, f"copy/{DUMP}")
        if not was_there and not settings.get("save"):
            os.unlink(path)  # a server that keeps nothing would read it at its next start
        return self.programs.run("store")["id"]

    def load(self, _step):
        client, source = self._client(self.me), self.source.client
        before = _identity(client)
        # also where its answer is lost
        self._undo.append(lambda: self.servers.command(self.me, "REPLICAOF", "NO", "ONE"))
        client.execute_command("REPLICAOF", ADDRESS, self.source.link)
        moved, last, until = time.monotonic(), None, time.monotonic() + ALL
        while True:
            state = client.info()
            if state["role"] != "slave" or state.get("master_port") != self.source.link:
                raise Failed(
                    f"[RESTORE_ROLE_CHANGED] {self.servers.hosts[self.me]} was restarted, "
                    "or somebody else changed its part"
                )
            # until the server drops what it had, it can go back to it
            self._loaded = self._loaded or bool(int(state.get("loading", 0))) or state["master_replid"] != before
            # a server whose backup is that of one without replicas gets another identity from its first one
            if state["master_link_status"] == "up" and state["master_replid"] == _identity(source):
                break
            now = (state.get("master_sync_read_bytes"), state.get("loading_loaded_bytes"), state["master_link_status"])
            moved, last = (time.monotonic(), now) if now != last else (moved, last)
            if time.monotonic() - moved > STALLED or time.monotonic() > until:
                raise Failed(
                    f"[RESTORE_LOAD_STALLED] {self.servers.hosts[self.me]} does not get on with loading the "
                    "backup; see its log"
                )
            time.sleep(0.05)
        self._loaded = True
        client.execute_command("REPLICAOF", "NO", "ONE")

    def follow(self, _step):
        deployment = self.servers.deployment
        redis_topology.wait_in_sync(self.servers.look, {**deployment, "me": None}, self.me, ALL)
        for endpoint in self.servers.hosts:
            persist(self._client(endpoint))

    def compare(self, _step):
        for endpoint, host in self.servers.hosts.items():
            has = keyspace(self._client(endpoint))
            for name in {*(f"db{number}" for number in has), *self._had}:
                of_backup, number = self._had.get(name, {"keys": 0, "expires": 0}), int(name[2:])
                # keys expire meanwhile, at each server when it looks at them
                lacks = of_backup["keys"] - has.get(number, 0)
                if not 0 <= lacks <= of_backup["expires"]:
                    counts = f"{has.get(number, 0)} keys in database {number}, and the backup has {of_backup['keys']}"
                    raise Failed(f"[RESTORE_KEY_COUNT_MISMATCH] {host} has {counts}")
        self._compare_values()

    def _compare_values(self):
        client, source = self._client(self.me), self.source.client
        for number, keys in keyspace(source).items():
            for each in (client, source):
                each.execute_command("SELECT", number)
            for _each in range(min(SAMPLES, keys)):
                key = source.execute_command("RANDOMKEY")
                if key is None:
                    break
                if int(source.execute_command("MEMORY", "USAGE", key) or 0) > LARGEST:
                    continue
                one, other = (value.digest(each.execute_command, key) for each in (source, client))
                if one != other and one and value.digest(source.execute_command, key) == one:
                    raise Failed(
                        f"[RESTORE_VALUE_MISMATCH] {key} in database {number} is another value than that of the backup"
                    )
            for each in (client, source):
                each.execute_command("SELECT", 0)


def _identity(client):
    """Return what tells the data of a server from that of any other."""
    return client.info("replication")["master_replid"]
