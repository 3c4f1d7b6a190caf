"""The backup job of a Citus node, which uses pgBackRest and connects over the Unix socket."""

import contextlib

from ...citus import client
from ...host.findings import Finding
from .. import job
from ..errors import BackupFailed
from ..pgbackrest import PgBackRest

SOCKETS = "/var/run/postgresql"
USER = "postgres"


class Job(job.Job):
    """The configuration, saved state and pgBackRest client of one Citus node's backup job."""

    def __init__(self, declared, credentials, state):
        super().__init__(declared, credentials, state)
        self.pgbackrest = PgBackRest(self.config, self.stanza)
        self.has_ha = declared.get("ha", False)

    @contextlib.contextmanager
    def database(self):
        """Yield a connection to the application's database on this node. Database errors become BackupFailed."""
        where = {"port": self.port, "socket_dir": SOCKETS, "user": USER, "database": self.deployment}
        try:
            with contextlib.closing(client.connect_to_local_server(where)) as connection:
                yield connection
        except (client.Error, client.Absent) as error:
            raise BackupFailed(
                Finding("BACKUP_QUERY_FAILED", f"cannot query the local node: {client.format_error(error)}")
            ) from error
