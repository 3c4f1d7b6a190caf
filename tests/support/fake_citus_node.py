"""A fake Citus node for restore tests. A marker file in each data directory records its point in time."""

import os
import pwd
import types
from pathlib import Path

from ansible_collections.cistern.core.plugins.module_utils.citus import client
from ansible_collections.cistern.core.plugins.module_utils.citus.restore import apply, journal
from ansible_collections.cistern.core.plugins.module_utils.host import fs

PLAN = {"label": "20261128-110000F", "bytes": 9, "timeline": 1, "group": 1, "addresses": {}, "stanza": "db2"}
HBA = {"open": "open", "closed": "closed"}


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
        self.hba, self.active, self.requests, self.fails, self.stamps = "open", True, [], {}, 0
        self.params = {
            "node": {
                "version": "15",
                "cluster": "citus",
                "data_dir": f"{self.data}/",
                "port": 5432,
                "database": "chat",
                "roles": ["chat_app", "chat_app_b"],
            },
            "hba": HBA,
            "password": "secret",
        }

    def act(self, monkeypatch, rename=fs.rename, write=fs.write_text):
        """Patch the restore code to operate on this node."""
        account, connection = pwd.getpwuid(os.getuid()), types.SimpleNamespace(close=lambda: None)
        for target, name, replacement in (
            (apply.systemd, "run_systemctl", self.steps.each(self.stop)),
            (apply.systemd, "read_unit_state", lambda _unit: {"active": "active" if self.active else "inactive"}),
            (apply.unit_start, "start_or_restart_unit", self.steps.each(self.start)),
            (apply.files, "write_managed_file", self.steps.each(self.write_hba)),
            (apply.citus_roles, "set_password", self.steps.each(self.give)),
            (fs, "rename", self.steps.each(rename)),
            (fs, "write_text", self.steps.each(write)),
            (fs.pwd, "getpwnam", lambda _name: account),
            (client, "connect_to_local_server", lambda _where: connection),
            (client, "fetch_value", lambda *_words: False),
            (client, "execute_statement", lambda *_words: None),
            (apply, "_format_current_timestamp", self.stamp),
        ):
            monkeypatch.setattr(target, name, replacement)

    def stamp(self):
        self.stamps += 1
        return f"2026112{self.stamps}T120000Z"

    def give(self, _connection, _roles, role, _password):
        assert self.active
        (self.data / "login").write_text(role, "utf-8")

    def write_hba(self, hba):
        assert hba == "closed" or (self.data / "login").read_text("utf-8") == "chat_app_b", "clients cannot log in"
        self.hba = hba

    def stop(self, operation, _unit):
        assert operation == "stop"
        self.active = False

    def start(self, *_words):
        assert self.data.is_dir(), "the server has no data"
        if "start" in self.fails:
            raise self.fails["start"]
        self.active = True

    def run_backup_operation(self, operation, request):
        """Record a backup job and simulate its result."""
        self.steps.take()
        self.requests.append((operation, request))
        if operation in self.fails:
            raise self.fails[operation]
        if operation == "fetch":
            (Path(request["folder"]) / "moment").write_text(request["point"], "utf-8")
        return {"tables": {"messages": 7}}

    def restore(self, point="noon", **plan):
        """Return a new Restore, as the module creates one for each phase."""
        return apply.Restore(self.params["node"], self, {"point": point, **PLAN, "role": self.role(), **plan}, HBA)

    def role(self):
        """Return the application's current role, or "" during a restore, when the data may name an older one."""
        return (
            (self.data / "login").read_text("utf-8")
            if journal.are_client_connections_allowed(journal.read_journal(self.state))
            else ""
        )

    def go(self, *phases, point="noon", **plan):
        for phase in phases or ("fetch", "close", "replace", "finish"):
            getattr(self.restore(point, **plan), phase)(*{"fetch": [{}], "finish": ["secret"]}.get(phase, []))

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
