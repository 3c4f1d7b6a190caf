"""Real servers on loopback for the tests: PostgreSQL, Redis, Sentinel and the application.

Each has its own directory and a free port, and is stopped when the tests finish.
"""

import json
import os
import shutil
import signal
import socket
import subprocess
import sys
import time
from pathlib import Path

import httpx
import psycopg
import redis
from psycopg import sql

ROOT = Path(__file__).resolve().parents[3]
CHAT = Path(__file__).resolve().parents[1]
TIMEOUT_SECONDS = 60


def wait_for(condition, description, seconds=TIMEOUT_SECONDS):
    """Poll `condition` and return its first true result. Connection and server errors count as false."""
    deadline, last = time.monotonic() + seconds, None
    while time.monotonic() < deadline:
        try:
            found = condition()
            if found:
                return found
        except (OSError, redis.RedisError, psycopg.Error, httpx.HTTPError) as error:
            last = error
        time.sleep(0.02)
    raise AssertionError(f"Timed out after {seconds} s waiting for {description} (last error: {last})")


def find_free_port(addresses=("127.0.0.1",)):
    """Return a port that is free on all of these addresses."""
    while True:
        with socket.socket() as first:
            first.bind((addresses[0], 0))
            port = first.getsockname()[1]
        try:
            for address in addresses:
                with socket.socket() as other:
                    other.bind((address, port))
            return port
        except OSError:
            continue


class Process:
    """A process that can be started, stopped and restarted."""

    def __init__(self, command, directory, **options):
        self.command, self.directory, self.options, self.process = command, directory, options, None

    def start(self):
        with (self.directory / "log").open("ab") as log:
            self.process = subprocess.Popen(self.command, cwd=self.directory, stdout=log, stderr=log, **self.options)
        return self

    def stop(self, by=signal.SIGTERM):
        if self.process and self.process.poll() is None:
            self.process.send_signal(by)
            self.process.wait(TIMEOUT_SECONDS)

    def log(self):
        return (self.directory / "log").read_text(errors="replace")


class Redis(Process):
    """A Redis server, or a Sentinel if `monitors` is the (address, port) of a primary."""

    def __init__(self, directory, address, port, password, primary=None, monitors=None, more=(), **client):
        directory.mkdir()
        quoted = json.dumps(password)
        lines = [f"bind {address}", f"port {port}", f"requirepass {quoted}", f"dir {directory}", "protected-mode no"]
        if monitors:
            lines += [f"sentinel monitor cache {monitors[0]} {monitors[1]} 2", f"sentinel auth-pass cache {quoted}"]
            lines += ["sentinel down-after-milliseconds cache 1000", "sentinel failover-timeout cache 1000"]
            lines += [f"sentinel announce-ip {address}", f"sentinel sentinel-pass {quoted}"]
        else:
            lines += [f"masterauth {quoted}", 'save ""', f"replica-announce-ip {address}", "repl-diskless-sync-delay 0"]
            lines += [f"replicaof {primary} {port}"] if primary else []
        (directory / "redis.conf").write_text("\n".join([*lines, *more]) + "\n", encoding="utf-8")
        command = [shutil.which("redis-server"), directory / "redis.conf", *(["--sentinel"] if monitors else [])]
        super().__init__(command, directory)
        self.client = redis.Redis(address, port, password=password, **client)
        self.address, self.port = address, port

    def start(self):
        super().start()
        wait_for(self.client.ping, f"redis at {self.address}")
        return self

    def save(self):
        """Write a snapshot. Retry, because SAVE fails while a snapshot for a replica is being written."""
        wait_for(self.client.save, f"a snapshot of {self.address}")


class Postgres(Process):
    """A PostgreSQL server with the chat tables, which the data login can use but does not own."""

    def __init__(self, directory, port, password, data_password):
        # PostgreSQL refuses to run as root
        run_as = {"user": "postgres", "group": "postgres", "extra_groups": []} if os.geteuid() == 0 else {}
        directory.mkdir()
        if run_as:
            shutil.chown(directory, "postgres", "postgres")
        programs = max(Path("/usr/lib/postgresql").glob("*/bin"), key=lambda path: int(path.parent.name), default=None)
        programs = programs or Path(shutil.which("initdb")).parent
        quiet = {"cwd": directory, "check": True, "stdout": subprocess.DEVNULL, **run_as}
        subprocess.run(
            [programs / "initdb", "-D", "data", "-U", "postgres", "-A", "trust", "-E", "UTF8", "-N"], **quiet
        )
        make = "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=test -keyout data/server.key -out data/server.crt"
        subprocess.run(make.split(), **quiet, stderr=subprocess.DEVNULL)
        options = {
            "port": port,
            "listen_addresses": "127.0.0.1",
            "unix_socket_directories": "",
            "ssl": "on",
            "fsync": "off",
        }
        arguments = [word for name, value in options.items() for word in ("-c", f"{name}={value}")]
        super().__init__([programs / "postgres", "-D", "data", *arguments], directory, **run_as)
        self.port, self.password = port, password
        (directory / "data/pg_hba.conf").write_text(
            "hostssl chat chat_app,cistern-data all scram-sha-256\nhost all postgres all trust\n"
        )
        self.start()
        with psycopg.connect(f"host=127.0.0.1 port={port} user=postgres", autocommit=True) as admin:
            admin.execute(sql.SQL("CREATE ROLE chat_app LOGIN PASSWORD {}").format(password))
            admin.execute(sql.SQL('CREATE ROLE "cistern-data" LOGIN PASSWORD {}').format(data_password))
            admin.execute("CREATE DATABASE chat OWNER chat_app")
        with self.connect() as connection:
            connection.execute((ROOT / "inventories/lab/chat.sql").read_text(encoding="utf-8"))
            connection.execute('GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA public TO "cistern-data"')

    def connect(self):
        credentials = {"user": "chat_app", "password": self.password, "dbname": "chat"}
        return psycopg.connect(host="127.0.0.1", port=self.port, **credentials, autocommit=True)

    def start(self):
        super().start()
        wait_for(lambda: psycopg.connect(f"host=127.0.0.1 port={self.port} user=postgres").close() or True, "postgres")
        return self


class Application(Process):
    """The application, started as described in docs/applications/example.md, with `env` as its `.env` file."""

    def __init__(self, directory, env):
        directory.mkdir()
        (directory / ".env").write_text(env, encoding="utf-8")
        self.port = find_free_port()
        self.url = f"http://127.0.0.1:{self.port}"
        program = Path(sys.executable).with_name("uvicorn")
        command = [
            program,
            "--app-dir",
            CHAT,
            "app.main:app",
            "--port",
            str(self.port),
            "--no-access-log",
            "--timeout-keep-alive",
            "75",
            "--timeout-graceful-shutdown",
            "1",
        ]
        super().__init__(command, directory, env={"PATH": os.environ["PATH"]})

    def start(self):
        super().start()
        wait_for(
            lambda: self.process.poll() is not None or httpx.get(f"{self.url}/health").status_code, "the application"
        )
        assert self.process.poll() is None, self.log()
        return self
