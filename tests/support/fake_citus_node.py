"""A fake Citus node for restore tests. A marker file in each data directory records its point in time."""

import os
import pwd
from dataclasses import replace
from pathlib import Path

from ansible_collections.cistern.core.plugins.module_utils.citus import client
from ansible_collections.cistern.core.plugins.module_utils.citus.restore import journal, node
from ansible_collections.cistern.core.plugins.module_utils.citus.restore.points import FetchResult
from ansible_collections.cistern.core.plugins.module_utils.citus.restore.spec import (
    HbaFiles,
    RestoreNode,
    RestorePlan,
    RestoreSpec,
)
from ansible_collections.cistern.core.plugins.module_utils.host import files, fs, systemd
from ansible_collections.cistern.core.plugins.module_utils.host.findings import Finding
from ansible_collections.cistern.core.plugins.module_utils.host.startup import StartCheck
from fake_session import FakeSession

PLAN = {"label": "20261128-110000F", "bytes": 9, "timeline": 1, "group": 1, "addresses": {}, "stanza": "db2"}
HBA = HbaFiles(*(files.File("/pg_hba.conf", "postgres", "postgres", "0640", text) for text in ("open", "closed")))
REPAIR = "DO $$ repair $$"


class Killed(BaseException):
    """Simulates a run that is killed before a step."""


class Steps:
    """Counts down `left` at each step and raises Killed at zero. With -1, it never does."""

    left = -1

    def take(self):
        self.left -= 1
        if self.left == 0:
            raise Killed

    def each(self, call):
        """Wrap a function so that each call counts as a step."""

        def wrapper(*args, **kwargs):
            self.take()
            return call(*args, **kwargs)

        return wrapper


class Node:
    """`hba` is "open" or "closed" to clients. `fails` is {job name or "start": exception to raise}."""

    def __init__(self, directory, steps=None):
        self.data, self.state, self.steps = directory / "15/citus", directory / "state", steps or Steps()
        self.state.mkdir(parents=True)
        self.data.mkdir(parents=True)
        (self.data / "moment").write_text("now", "utf-8")
        (self.data / "login").write_text("chat_app_b", "utf-8")
        (self.data / "repaired").write_text("now", "utf-8")
        self.hba, self.active, self.requests, self.fails, self.stamps = "open", True, [], {}, 0
        self.start_check, self.next_xid = StartCheck(), 700
        server = RestoreNode("15", "citus", f"{self.data}/", 5432, "chat", ["chat_app", "chat_app_b"])
        self.spec = RestoreSpec("observe", server, "cistern-citus-backup-citus", str(self.state), HBA, "secret")
        self.spec = replace(self.spec, repairs=[REPAIR])

    def act(
        self, monkeypatch, rename=fs.rename, write=fs.write_text, rmtree=fs.rmtree, discard=journal.discard_progress
    ):
        """Patch the restore code to operate on this node."""
        account = pwd.getpwuid(os.getuid())
        for target, name, replacement in (
            (systemd, "run_systemctl", self.steps.each(self.stop)),
            (
                systemd,
                "read_unit_state",
                lambda _unit: systemd.UnitState(active="active" if self.active else "inactive"),
            ),
            (systemd, "read_unit_states", lambda units: {unit: systemd.read_unit_state(unit) for unit in units}),
            (os, "fsync", lambda _descriptor: None),
            (systemd, "start_or_restart_unit", self.steps.each(self.start)),
            (files, "write_managed_file", self.steps.each(self.write_hba)),
            (node, "set_password", self.steps.each(self.give)),
            (fs, "rename", self.steps.each(rename)),
            (fs, "rmtree", self.steps.each(rmtree)),
            (journal, "discard_progress", self.steps.each(discard)),
            (fs, "write_text", self.steps.each(write)),
            (fs.pwd, "getpwnam", lambda _name: account),
            (client, "connect", lambda _where: FakeSession(self.answer)),
            (node, "format_timestamp_suffix", self.stamp),
            (node.startup, "check_start", lambda *_arguments: self.start_check),
        ):
            monkeypatch.setattr(target, name, replacement)

    def stamp(self):
        self.stamps += 1
        return f"20261128T12{self.stamps:04}Z"

    def answer(self, statement, _parameters):
        if statement == REPAIR:
            (self.data / "repaired").write_text((self.data / "moment").read_text("utf-8"), "utf-8")
        return self.next_xid if statement == node.NEXT_XID_QUERY else False

    def give(self, _connection, _roles, role, _password):
        assert self.active
        (self.data / "login").write_text(role, "utf-8")

    def write_hba(self, file):
        hba = file.content
        assert hba == "closed" or (self.data / "login").read_text("utf-8") == "chat_app_b", "clients cannot log in"
        assert hba == "closed" or (self.data / "repaired").exists(), "the privileges are those of the backup"
        self.hba = hba

    def stop(self, operation, _unit):
        assert operation == "stop"
        self.active = False

    def start(self, *_words):
        assert self.data.is_dir(), "the server has no data"
        if "start" in self.fails:
            raise self.fails["start"]
        self.active = True

    def run_backup_operation(self, operation, _result_type, request):
        """Record a backup job and simulate its result."""
        self.steps.take()
        self.requests.append((operation, request))
        if operation in self.fails:
            raise self.fails[operation]
        if operation == "fetch":
            (Path(request.directory) / "moment").write_text(request.point, "utf-8")
        return FetchResult(Finding("RESTORE_FETCH", "done"), {"messages": 7})

    def restore(self, point="noon", **plan):
        """Return a new Restore, as the module creates one for each phase."""
        return node.Restore(replace(self.spec, plan=RestorePlan(point, **PLAN, role=self.role(), **plan)), self)

    def role(self):
        """Return the application's current role, or "" during a restore, when the data may name an older one."""
        return (self.data / "login").read_text("utf-8") if journal.read_journal(self.state).admits_clients else ""

    def go(self, *phases, point="noon", **plan):
        for phase in phases or ("fetch", "close", "replace", "finish"):
            getattr(self.restore(point, **plan), "replace_data" if phase == "replace" else phase)()

    def kill(self, steps, *phases, **plan):
        """Run the phases and raise Killed before step number `steps`. Return whether that step was reached."""
        self.steps.left = steps
        try:
            self.go(*phases, **plan)
        except Killed:
            return True
        finally:
            self.steps.left = -1
        return False

    def has(self):
        """Return (marker of the data directory, sorted markers of its siblings). An empty directory has ""."""
        siblings = [path for path in self.data.parent.iterdir() if path != self.data]
        files = [path / "moment" for path in (self.data, *siblings)]
        markers = [file.read_text("utf-8") if file.exists() else "" for file in files]
        return markers[0], sorted(markers[1:])

    def serves(self):
        return self.active and self.hba == "open" and not (self.state / journal.CLOSED).exists()
