"""The server that has loaded a backup and hands it to the primary: it listens on this machine alone."""

import contextlib
import glob
import os
import pwd
import re
import shutil
import socket
import subprocess
import time
import typing

from ansible_collections.cistern.core.plugins.module_utils.host import secrets
from ansible_collections.cistern.core.plugins.module_utils.host.errors import Failed
from ansible_collections.cistern.core.plugins.module_utils.redis import client as redis_server

DUMP = "dump.rdb"
ADDRESS = "127.0.0.1"
LOAD_SECONDS = 3600
PAGE = 1000
CERTIFICATES = ("tls-cert-file", "tls-key-file", "tls-ca-cert-file", "tls-ca-cert-dir")


class Source:
    """Loads the RDB file of a folder, as the user of Redis; `login` is what the primary says to its own primary.

    `settings` are those of a server whose links speak TLS, if it does: this one has its certificate then, and `link` is
    the port for it.
    """

    def __init__(self, folder, login, settings=None):
        self.folder, (self._user, self._password) = folder, login
        given = settings or {}
        by_tls = "yes" in (given.get("tls-replication"), given.get("tls-cluster"))
        self._certificates = {name: given[name] for name in CERTIFICATES if given.get(name)} if by_tls else {}
        self.port = _free_port()
        self.link = _free_port() if by_tls else self.port
        self.client = redis_server.Client(ADDRESS, self.port, password=self._password or None)

    def __enter__(self):
        account = pwd.getpwnam(redis_server.USER)
        for path in (self.folder, *glob.glob(f"{self.folder}/*")):
            os.chown(path, account.pw_uid, account.pw_gid)
        self._server: typing.Any = subprocess.Popen(
            # a run that is killed takes it along
            ["setpriv", "--pdeathsig", "KILL", redis_server.BINARY, "-"],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            cwd=self.folder,
            user=account.pw_uid,
            group=account.pw_gid,
            extra_groups=[] if os.geteuid() == 0 else None,  # only root may call setgroups()
            text=True,
            errors="replace",
        )
        try:
            # one that has ended says why
            settings: typing.Any = self._server.stdin
            with contextlib.suppress(BrokenPipeError), settings:
                settings.write("\n".join(self._settings()) + "\n")
            self._wait()
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        self._server.kill()
        self._server.wait()
        self._server.stdout.close()
        shutil.rmtree(self.folder, ignore_errors=True)

    def _settings(self):
        """Yield its configuration, which it gets on its standard input."""
        yield from (f"port {self.port}", f"bind {ADDRESS}", f"dir {self.folder}", f"dbfilename {DUMP}", 'logfile ""')
        yield from ('save ""', "appendonly no", "databases 16384", "maxmemory 0", "timeout 0")
        yield from ("repl-diskless-sync yes", "repl-diskless-sync-delay 0", "repl-timeout 3600")
        yield "client-output-buffer-limit replica 0 0 0"
        if self._certificates:
            yield from (f"tls-port {self.link}", "tls-auth-clients no", "tls-cluster yes")
            yield from (f"{name} {_quoted(path)}" for name, path in self._certificates.items())
        if self._password:
            yield f"requirepass {_quoted(self._password)}"
        if self._user:
            # 6.0 has no rules of channels
            yield f"user {_quoted(self._user)} on {_quoted('>' + self._password)} ~* +@all"

    def _wait(self):
        until = time.monotonic() + LOAD_SECONDS
        while time.monotonic() < until:
            if self._server.poll() is not None:
                # it repeats the line of its settings that it does not take
                output = " ".join(map(secrets.masked, self._server.stdout.read().splitlines()[-3:]))
                raise Failed(f"[RESTORE_TEMPORARY_SERVER_FAILED] the server for the backup ended: {output[:300]}")
            try:
                if not int(self.client.info("persistence")["loading"]):
                    return
            except (OSError, redis_server.RedisError):
                pass
            time.sleep(0.05)
        raise Failed(
            f"[RESTORE_TEMPORARY_SERVER_TIMEOUT] the server for the backup does not answer within {LOAD_SECONDS} s"
        )

    def leave_out(self, only, without):
        """Take away the keys that are not to be restored: those that none of `only` matches, if any, or one of
        `without`, which are regular expressions.
        """
        keeps, drops = ([re.compile(text.encode(), re.DOTALL) for text in texts] for texts in (only, without))
        for number in keyspace(self.client) if keeps or drops else ():
            self.client.execute_command("SELECT", number)
            for page in pages(self.client):
                gone = [key for key in page if _is_out(key.encode("utf-8", "surrogateescape"), keeps, drops)]
                if gone:
                    self.client.execute_command("UNLINK", *gone)
        self.client.execute_command("SELECT", 0)


def keyspace(client):
    """Return {number: keys} of the databases of a server that have some."""
    return {int(name[2:]): of["keys"] for name, of in client.info("keyspace").items() if name.startswith("db")}


def has_data(client):
    """Whether a server has keys or function libraries."""
    return bool(keyspace(client) or client.info("memory").get("number_of_libraries"))


def persist(client):
    """Wait until a server's files contain its current data. Older files would undo the restore at the next start."""
    until = time.monotonic() + LOAD_SECONDS
    while True:
        state = client.info("persistence")
        busy = [name for name in ("aof_rewrite_in_progress", "aof_rewrite_scheduled") if int(state.get(name, 0))]
        if not busy and state.get("aof_last_bgrewrite_status", "ok") == "ok":
            break
        if time.monotonic() > until or not busy:
            raise Failed("[RESTORE_AOF_REWRITE_FAILED] a server cannot rewrite its append-only file; see its log")
        time.sleep(0.1)
    if client.execute_command("CONFIG", "GET", "save")[1]:
        redis_server.save(client)


def _is_out(key, keeps, drops):
    return (keeps and not any(each.fullmatch(key) for each in keeps)) or any(each.fullmatch(key) for each in drops)


def pages(client):
    """Yield the keys of a database, some at a time."""
    cursor = "0"
    while True:
        cursor, keys = client.execute_command("SCAN", cursor, "COUNT", PAGE)
        yield keys
        if str(cursor) == "0":
            return


def _free_port():
    with socket.socket() as listener:
        listener.bind((ADDRESS, 0))
        return listener.getsockname()[1]


def _quoted(text):
    escaped = "".join(
        each
        if each not in '"\\' and each.isprintable() and each.isascii()
        else "".join(f"\\x{b:02x}" for b in each.encode("utf-8", "surrogateescape"))
        for each in text
    )
    return f'"{escaped}"'
