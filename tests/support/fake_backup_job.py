"""A Citus backup job with a fake repository and a fake database connection."""

import contextlib
import json

from ansible_collections.cistern.core.plugins.module_utils.backup.citus import job, point, wal_gap
from ansible_collections.cistern.core.plugins.module_utils.backup.citus.spec import CitusJobConfig
from ansible_collections.cistern.core.plugins.module_utils.host import records
from fake_session import FakeSession

NODES = [
    {"host": f"db{number}", "address": f"10.0.0.{number}", "port": 5432, "stanza": f"db{number}"} for number in (1, 2)
]
DEFAULT_JOB_SETTINGS = {
    "host": "db1",
    "deployment": "chat",
    "stanza": "db1",
    "config": "/etc/x.conf",
    "binaries": "/usr/lib/postgresql/15/bin",
    "port": 5432,
    "coordinates": True,
    "coordinator": {"address": "10.0.0.1", "port": 5432},
    "nodes": NODES,
    "shown": "s3:backups/chat",
    "full": "weekly",
    "differential": "daily",
    "restore_point": "hourly",
    "verify": "weekly",
    "keep": {"full": 4},
    "pause_workers": False,
    "metrics": "",
}


def answer_wal_queries(statement, _parameters=None, timeline=1):
    """Answer as a primary that has archived the segments before the ninth."""
    if point.POSITION_QUERY in statement:
        return json.dumps(
            {"timeline": f"{timeline:08X}", "lsn": "0/9000028", "history": "1\t0/5000000" * (timeline - 1)}
        )
    return f"{timeline:08X}{9:016X}" if statement == wal_gap.PENDING_QUERY else False


class Job(job.Job):
    """Uses the real code for state files, locks and requests. database() yields `session`."""

    def __init__(self, directory, repository, operation="full", session=None, **overrides):
        (directory / "state").mkdir(exist_ok=True)
        settings = {
            **DEFAULT_JOB_SETTINGS,
            "stanza": repository.stanza,
            "data_dir": str(directory / "data"),
            **overrides,
        }
        super().__init__(records.load(CitusJobConfig, settings), str(directory), str(directory / "state"))
        self.pgbackrest, self.operation, self.session = (
            repository,
            operation,
            session or FakeSession(answer_wal_queries),
        )

    @contextlib.contextmanager
    def database(self):
        yield self.session
