"""Real PostgreSQL servers on loopback, for integration tests.

    with LocalPostgres({"wal_level": "logical"}) as server:
        server.sql("CREATE DATABASE chat")

PostgreSQL refuses to run as root. Under root the servers run as the OS user postgres, who cannot enter pytest's
tmp_path: keep files that a server needs in `server.directory`.
"""

import contextlib
import os
import pwd
import secrets
import shutil
import signal
import socket
import subprocess
import tempfile
import time
from pathlib import Path

import psycopg2

START_STOP_TIMEOUT_SECONDS = 120
OS_USER = pwd.getpwnam("postgres") if os.geteuid() == 0 else pwd.getpwuid(os.geteuid())
# Keyword arguments for subprocess that run a program as OS_USER.
AS_OS_USER = {"user": OS_USER.pw_uid, "group": OS_USER.pw_gid, "extra_groups": []} if os.geteuid() == 0 else {}


def find_system_bin_dir():
    """Return the program directory of the newest installed PostgreSQL server."""
    programs = list(Path("/usr/lib/postgresql").glob("*/bin/postgres"))
    assert programs, "no PostgreSQL server is installed in /usr/lib/postgresql"
    return max(programs, key=lambda path: float(path.parents[1].name)).parent


def make_directory():
    """Create a temporary directory that belongs to OS_USER. The caller removes it."""
    directory = Path(tempfile.mkdtemp(prefix="cistern-pg-"))
    directory.chmod(0o755)
    os.chown(directory, OS_USER.pw_uid, -1)
    return directory


def run_as_os_user(*command):
    """Run a program as OS_USER, require success and return its standard output."""
    done = subprocess.run(list(map(str, command)), capture_output=True, text=True, cwd="/", **AS_OS_USER)
    assert done.returncode == 0, f"{command}: {done.stdout}{done.stderr}"
    return done.stdout


class LocalPostgres:
    """A server with its own loopback address. Entering the context creates and starts it; leaving removes it.

    The superuser has the name of OS_USER (`server.user`). The Unix socket needs no password; TCP connections use
    `host_auth`. `template` is the data directory of a stopped server, which is copied instead of running initdb.
    """

    user = OS_USER.pw_name

    def __init__(self, settings=None, *, address=None, bin_dir=None, host_auth="scram-sha-256", template=None):
        self.bin_dir = Path(bin_dir or find_system_bin_dir())
        self.major = self.bin_dir.parent.name
        self.address = address or "127." + ".".join(str(1 + secrets.randbelow(254)) for _ in range(3))
        with socket.create_server((self.address, 0)) as probe:
            self.port = probe.getsockname()[1]
        self._settings, self._host_auth, self._template = settings or {}, host_auth, template
        self.process = None

    def __enter__(self):
        self.directory = self.socket_dir = make_directory()
        self.data_dir, self.log = self.directory / "data", self.directory / "server.log"
        with contextlib.ExitStack() as cleanup:
            cleanup.push(self)
            self._create()
            self.start()
            cleanup.pop_all()
        return self

    def __exit__(self, *_exception):
        self.stop(immediate=True)
        shutil.rmtree(self.directory)

    def _create(self):
        if self._template:
            run_as_os_user("cp", "-a", self._template, self.data_dir)
        else:
            options = ["--no-sync", "--data-checksums", "--locale=C.UTF-8", "--encoding=UTF8", "--auth=trust"]
            run_as_os_user(self.bin_dir / "initdb", *options, self.data_dir)
        (self.data_dir / "pg_hba.conf").write_text(f"local all all trust\nhost all all 127.0.0.0/8 {self._host_auth}\n")
        (self.data_dir / "postgresql.conf").write_text("")
        endpoint = {"listen_addresses": self.address, "port": self.port, "unix_socket_directories": self.socket_dir}
        self.configure({**endpoint, "fsync": "off", "jit": "off", "shared_buffers": "16MB", **self._settings})

    def configure(self, settings):
        """Append settings to postgresql.conf. They take effect at the next reload or start."""
        with (self.data_dir / "postgresql.conf").open("a") as file:
            for name, value in settings.items():
                escaped = str(value).replace("'", "''")
                file.write(f"{name} = '{escaped}'\n")

    def is_running(self):
        return self.process is not None and self.process.poll() is None

    def start(self):
        """Start the server unless it is running, and wait until it accepts connections."""
        if not self.is_running():
            with self.log.open("a") as log:
                command = [self.bin_dir / "postgres", "-D", self.data_dir]
                self.process = subprocess.Popen(command, stdout=log, stderr=log, cwd="/", **AS_OS_USER)
        deadline = time.monotonic() + START_STOP_TIMEOUT_SECONDS
        while True:
            try:
                self.connect().close()
                return
            except psycopg2.OperationalError as error:
                assert self.is_running() and time.monotonic() < deadline, f"{error}\n{self.log.read_text()}"
                time.sleep(0.05)

    def stop(self, immediate=False):
        """Stop the server if it is running. After an immediate stop, the next start runs crash recovery."""
        if self.is_running():
            self.process.send_signal(signal.SIGQUIT if immediate else signal.SIGINT)
            self.process.wait(START_STOP_TIMEOUT_SECONDS)

    def restart(self):
        self.stop()
        self.start()

    def connect(self, database="postgres", **options):
        """Return a psycopg2 connection in autocommit mode, by default as the superuser over the Unix socket."""
        defaults = {"host": str(self.socket_dir), "port": self.port, "user": self.user, "dbname": database}
        connection = psycopg2.connect(**{**defaults, **options})
        connection.autocommit = True
        return connection

    def sql(self, statement, parameters=None, **options):
        """Run a statement in a new connection and return its rows as tuples. `options` are those of connect()."""
        with contextlib.closing(self.connect(**options)) as connection, connection.cursor() as cursor:
            cursor.execute(statement, parameters)
            return cursor.fetchall() if cursor.description else []

    def value(self, statement, parameters=None, **options):
        """Return the first column of a query's only row."""
        [row] = self.sql(statement, parameters, **options)
        return row[0]

    def module_params(self, database="postgres"):
        """Return the connection options of the citus_* modules for this server."""
        return {"database": database, "port": self.port, "socket_dir": str(self.socket_dir), "user": self.user}
