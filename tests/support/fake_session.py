"""A database session without a server, and a clock that makes waiting instant."""

from ansible_collections.cistern.core.plugins.module_utils.citus import client
from ansible_collections.cistern.core.plugins.module_utils.host import wait


class FakeSession(client.Session):
    """`answer(statement, parameters)` returns a list of rows, or a single value. The real code loads them.

    `statements` records everything but queries.
    """

    def __init__(self, answer=lambda _statement, _parameters: False):
        self.answer, self.statements, self.is_closed = answer, [], False

    def __exit__(self, *_error):
        self.is_closed = True

    def is_lost(self):
        return False

    def execute(self, statement, parameters=None):
        self.statements.append(statement)
        return self.answer(statement, parameters)

    def _fetch(self, query, parameters):
        rows = self.answer(query, parameters)
        return rows if isinstance(rows, list) else [{"value": rows}]


class Clock:
    """Replaces the time in the module `wait`."""

    def __init__(self, monkeypatch):
        self.now, self.sleeps = 0, 0
        monkeypatch.setattr(wait, "time", self)

    def monotonic(self):
        return self.now

    def sleep(self, seconds):
        self.now, self.sleeps = self.now + seconds, self.sleeps + 1
