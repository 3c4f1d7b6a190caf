"""Validate and normalize a redis.conf with a temporary server that listens only on a private Unix socket."""

import contextlib
import functools
import os
import pwd
import re
import shutil
import subprocess
import tempfile
import time

from ansible_collections.cistern.core.plugins.module_utils.host.errors import ConfigRejected
from ansible_collections.cistern.core.plugins.module_utils.redis import acl_file as redis_acl_file
from ansible_collections.cistern.core.plugins.module_utils.redis import client as redis_server
from ansible_collections.cistern.core.plugins.module_utils.redis import conf as redis_conf
from ansible_collections.cistern.core.plugins.module_utils.redis import flavors
from ansible_collections.cistern.core.plugins.module_utils.redis import include as redis_include
from ansible_collections.cistern.core.plugins.module_utils.redis import users as redis_users

# {directive: default} for directives that the temporary server must not apply. Their values come from the file's text.
_NOT_APPLIED = {
    "port": "6379",
    "tls-port": "0",
    # These would load certificates, which may not exist yet.
    "tls-replication": "no",
    "tls-cluster": "no",
    "unixsocket": "",
    "unixsocketperm": "0",
    "dir": "",
    "logfile": "",
    "pidfile": "",
    "aclfile": "",
    "appendonly": "no",
    "cluster-enabled": "no",
    "syslog-enabled": "no",
    "maxclients": "10000",
}
# Directives that are not passed to the temporary server.
_LEFT_OUT = {*redis_conf.SERVER_OWNED, "daemonize", "supervised", *_NOT_APPLIED}


def parse_settings(text, users=()):
    """Parse a redis.conf with the installed Redis, and return {directive: value}, including defaults.

    `users` is {name: rules}. Their normalized rules are returned under the keys "user NAME". Raises ConfigRejected if
    the server rejects the configuration.
    """
    return query_version_and_settings(text, users)[1]


def query_version_and_settings(text, users=()):
    """Parse a redis.conf with a temporary server. Return the Redis version and the settings, as in parse_settings().

    The server itself resolves units, aliases and defaults, which takes about 20 ms. Raises ConfigRejected if it
    rejects the configuration.
    """
    found: dict = {}
    text = _expand_includes(text)
    for name, args, line in redis_conf.parse_directives(text):
        if args is None:
            raise ConfigRejected(f"unbalanced quotes in: {redis_conf.mask_secrets(line).strip()}")
        found.setdefault(name, []).append(args)
    acl_file = found.get("aclfile", [[""]])[-1][0]
    acl = (
        redis_acl_file.make_default_user_unrestricted(redis_acl_file.read_acl_file(acl_file, redis_server.USER))
        if acl_file
        else ""
    )
    rules = tuple((name, tuple(words)) for name, words in dict(users).items())
    version, known = _query_settings_cached(redis_conf.remove_directives(text, _LEFT_OUT), rules, (acl_file, acl))
    settings = dict(known)
    for name, default in _NOT_APPLIED.items():
        settings[name] = _normalize_value(name, " ".join(found[name][-1])) if name in found else default
    return version, settings


def _expand_includes(text):
    """Return the configuration with each include line replaced by the content of the included file.

    Redis 7 changes how it parses `save` lines once it has read an include: each line then replaces the previous ones
    (setConfigSaveOption in src/config.c). To keep that behavior, `include /dev/null` is added after the last included
    file.
    """
    lines = [f"{line}\n" for line in redis_conf.split_lines(text)]
    end = max(
        (number for number, line in enumerate(lines, 1) if redis_conf.get_directive_value(line, "include")), default=0
    )
    head = redis_include.expand_includes("".join(lines[:end]), redis_server.USER)
    return head + (f"include {os.devnull}\n" if end else "") + "".join(lines[end:])


@functools.cache
def _query_settings_cached(text, rules, acl):
    """Start a temporary server with this configuration, and return its (version, settings).

    The result is cached, because the module parses the same configuration again after applying changes.
    """
    directory = tempfile.mkdtemp(prefix="cistern-shadow-")
    try:
        return _query_temporary_server(directory, text, lambda client: _read_settings(client, dict(rules)), acl=acl)
    finally:
        # The directory contains no secrets, so a failed cleanup is harmless.
        shutil.rmtree(directory, ignore_errors=True)


def normalize_sentinel_rules(users):
    """Return each user's ACL rules as the installed Sentinel normalizes them. `users` is {name: rules}."""
    directory = tempfile.mkdtemp(prefix="cistern-shadow-")
    try:
        return _query_temporary_server(
            directory, "", lambda client: redis_users.normalize_acl_rules_on_server(client, users), ["--sentinel"]
        )
    finally:
        shutil.rmtree(directory, ignore_errors=True)


def _read_settings(client, users):
    meanings = {
        redis_users.KEY + name: text for name, text in redis_users.normalize_acl_rules_on_server(client, users).items()
    }
    return _read_version(client), {**redis_server.read_running_settings(client), **meanings}


def _read_version(client):
    try:
        return flavors.get_server_version(client.info("server"))
    except redis_server.RedisError:  # An existing configuration may have renamed INFO.
        return redis_server.read_version(redis_server.BINARY)


def _normalize_value(name, text):
    """Return a value from redis.conf in the form in which CONFIG GET would report it."""
    if name == "dir":  # The server reports getcwd(), which resolves symlinks.
        return os.path.realpath(text)
    if name == "unixsocketperm":
        return text.lstrip("0") or "0"
    return text.lower() if text.lower() in ("yes", "no") else text


def _query_temporary_server(directory, text, query, options=(), acl=("", "")):
    account = pwd.getpwnam(redis_server.USER)
    socket = os.path.join(directory, "socket")
    acl_file, acl = acl
    users = _create_memory_file(acl) if acl else None
    acl_path = f"/proc/self/fd/{users}"
    # With an ACL file, requirepass is ignored.
    password = "" if acl else redis_conf.get_directive_value(text, "requirepass")
    text += f"aclfile {acl_path}\n" if acl else ""
    text += f'port 0\nunixsocket {socket}\nunixsocketperm 700\ndir {directory}\nlogfile ""\n'
    os.chown(directory, account.pw_uid, account.pw_gid)
    # A host may have only the Sentinel package.
    program = redis_server.SENTINEL if options else redis_server.BINARY
    with _provide_config_input(directory, text, account, options) as (source, words):
        server = subprocess.Popen(
            # Terminate the server if the module is killed.
            ["setpriv", "--pdeathsig", "KILL", program, *words],
            stdin=source,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            cwd=directory,
            user=account.pw_uid,
            group=account.pw_gid,
            extra_groups=[] if os.geteuid() == 0 else None,  # only root may call setgroups()
            pass_fds=[] if users is None else [users],
            text=True,
            errors="replace",
        )
    try:
        for _try in range(2000):
            if os.path.exists(socket):
                client = redis_server.Client(socket=socket, password=password)
                try:
                    return query(client)
                except OSError:
                    pass
            if server.poll() is not None:
                output = server.stdout.read() if server.stdout else ""
                if acl:
                    redis_acl_file.raise_acl_errors(output, acl_path, acl_file)
                raise ConfigRejected(_extract_error(output))
            time.sleep(0.002)
        raise ConfigRejected("the temporary server did not respond within 4 s")
    finally:
        server.kill()
        server.communicate()
        if users is not None:
            os.close(users)


def _create_memory_file(text):
    """Return the descriptor of an in-memory file, so that password hashes never reach the disk."""
    descriptor = os.memfd_create("users")
    os.write(descriptor, text.encode("utf-8", "surrogateescape"))
    return descriptor


@contextlib.contextmanager
def _provide_config_input(directory, text, account, options):
    """Yield the (stdin, command-line arguments) that pass a configuration to a temporary Redis server or Sentinel.

    A Redis configuration contains passwords, so it is passed on stdin and leaves no file behind. Sentinel accepts only
    a file path, so its configuration, which has no secrets, is written to `directory`.
    """
    if options:
        path = os.path.join(directory, "sentinel.conf")
        with open(path, "w", encoding="utf-8") as file:
            file.write(text)
        os.chown(path, account.pw_uid, account.pw_gid)
        yield subprocess.DEVNULL, [path, *options]
        return
    with tempfile.TemporaryFile("w+", encoding="utf-8", errors="surrogateescape") as file:
        file.write(text + "appendonly no\n")
        file.seek(0)
        yield file, ["-"]


def _extract_error(output):
    """Return the error message from the server's output, with secrets masked."""
    lines = [line for line in output.splitlines() if line.strip() and not re.match(r"\d+:\S+ \d+ \w+ \d{4} ", line)]
    shown = [
        re.sub(r"^>>> '(.*)'$", lambda found: ">>> " + redis_conf.mask_secrets(found.group(1)).strip(), line)
        for line in lines
    ]
    return " ".join(line.strip() for line in (shown or output.splitlines()[-3:]))
