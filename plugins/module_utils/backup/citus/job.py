"""The job of a node of Citus: its repository is one of pgBackRest, its server is reached over the socket."""

import contextlib

from ...citus import client
from .. import job
from ..errors import BackupFailed
from ..pgbackrest import PgBackRest

SOCKETS = "/var/run/postgresql"
USER = "postgres"


class Job(job.Job):
    """`pgbackrest` is the stanza of the node."""

    def __init__(self, declared, credentials, state):
        super().__init__(declared, credentials, state)
        self.pgbackrest = PgBackRest(self.config, self.stanza)

    @contextlib.contextmanager
    def database(self):
        """Give a connection to the application's database on this node; what the server says becomes BackupFailed."""
        where = {"port": self.port, "socket_dir": SOCKETS, "user": USER, "database": self.deployment}
        try:
            with contextlib.closing(client.connect(where)) as connection:
                yield connection
        except (client.Error, client.Absent) as error:
            raise BackupFailed(f"[BACKUP_QUERY_FAILED] the server of this node: {client.sentence(error)}") from error
