"""Operations on a Redis server: find it, read its settings, change them at runtime, and save its data."""

import functools
import itertools
import pwd
import re
import subprocess
import time
import typing

from ..host import fs
from ..host.endpoint import convert_to_connect_address
from ..host.findings import Finding
from . import flavors, modules
from .connection import ADMIN_USER, Client, RedisError, parse_pairs

# Error prefixes that show a successful login to a server that is temporarily unable to serve requests.
LOGGED_IN_ERRORS = ("MISCONF", "MASTERDOWN", "BUSY", "LOADING", "Redis is loading", "Valkey is loading")
BINARY, SENTINEL = map(flavors.LOCAL.format_program_path, ("server", "sentinel"))
USER = flavors.LOCAL.name

# CONFIG GET patterns do not match this directive (HIDDEN_CONFIG in the server's src/config.c).
_HIDDEN_DIRECTIVE = "cluster-ping-interval"
# CONFIG GET also returns these, but they come from the topology or from the packaged unit's command line.
_NOT_SETTINGS = {"replicaof", "slaveof", "daemonize", "supervised", "cluster-config-file"}


class Link:
    """A shared reference to the local Redis connection, which is replaced after a restart and None while it is down."""

    def __init__(self):
        self.client: typing.Any = None


class WrongPassword(Exception):
    """A server responds but rejects all candidate passwords."""


def is_redis_installed():
    """Whether Redis is fully installed: both the redis-server binary and its OS user exist.

    After an interrupted package installation, the binary can exist without the user.
    """
    return fs.exists(BINARY) and _has_os_user(USER)


def read_installed_version():
    """Return the version of the installed server, or "" if there is none."""
    return read_version(BINARY) if is_redis_installed() else ""


@functools.cache
def read_version(binary):
    """Return the version of a redis-server or redis-sentinel binary.

    The result is cached, because the binary is not upgraded while the Ansible module runs.
    """
    output = subprocess.run([binary, "--version"], capture_output=True, text=True, check=True).stdout
    match = re.search(r"v=(\S+)", output)
    return match[1] if match else ""


def parse_major_minor_version(version):
    """Return [major, minor] of a version, for comparisons."""
    return [int(part) for part in version.split(".")[:2]]


def _has_os_user(user):
    try:
        pwd.getpwnam(user)
    except KeyError:
        return False
    return True


def connect_remote(host, port, passwords, seconds, sentinel=False):
    """Return a client of a remote server or Sentinel, with a timeout of `seconds` for each command.

    Raises WrongPassword if it rejects all passwords, and ConnectionError if it does not respond.
    """
    options = {"connect_seconds": seconds, "seconds": seconds}
    client = _connect_to_first_available([(host, int(port))], _list_logins(passwords, sentinel), **options)
    if client is None:
        raise ConnectionError(f"no response from {host} port {port}")
    return client


def connect_to_server(addresses, ports, passwords, seconds=10, sentinel=False):
    """Return a client for the first combination of address, port and password that works.

    During a change, the configuration file, the inventory and the server may disagree, so all candidates are tried.
    Attempts continue for `seconds`, because not every unit waits until its server is ready.

    Raises WrongPassword if a server rejects all passwords, and ConnectionError if none responds.
    """
    endpoints = list(dict.fromkeys(itertools.product(map(convert_to_connect_address, addresses), map(int, ports))))
    deadline = time.monotonic() + seconds
    while True:
        client = _connect_to_first_available(endpoints, _list_logins(passwords, sentinel))
        if client:
            return client
        if time.monotonic() > deadline:
            raise ConnectionError("no response from " + " or ".join(f"{host} port {port}" for host, port in endpoints))
        time.sleep(0.1)


def require_sentinel_admin(client):
    """Return a Sentinel's client, or raise WrongPassword if its login can only discover servers."""
    try:
        client.execute_command("ACL", "WHOAMI")
    except RedisError as error:
        # Sentinel 6.0 lacks the command, and allows all others.
        if str(error).startswith("NOPERM"):
            raise WrongPassword(f"the Sentinel rejects the password of {ADMIN_USER}") from error
    return client


def _list_logins(passwords, sentinel):
    """Return the (user, password) pairs to try. On a Sentinel, `default` ("") is last: it may have few permissions."""
    pairs = itertools.product([ADMIN_USER, ""] if sentinel else [None], dict.fromkeys(passwords))
    return [(user, password) for user, password in pairs if password or not user]


def _connect_to_first_available(endpoints, logins, **options):
    login_error = None
    for host, port in endpoints:
        for user, password in logins:
            client = Client(host, port, user, password or None, **options)
            try:
                client.execute_command("PING")
                return client
            except RedisError as error:
                if is_error_after_successful_login(error):
                    return client
                login_error = error
            except OSError:
                break
    if login_error:
        raise WrongPassword(str(login_error))
    return None


def is_error_after_successful_login(error):
    """Whether a Redis error reply means that the password was accepted but the command could not run."""
    return str(error).startswith(LOGGED_IN_ERRORS)


def list_ports(settings):
    """Return the ports that are enabled in a server's settings, the plaintext port first."""
    return [int(settings[name]) for name in ("port", "tls-port") if settings.get(name, "0") != "0"]


def find_addresses_without_authentication(addresses, port_numbers):
    """Return the addresses at which a server accepts commands without a password on one of `port_numbers`."""
    open_addresses = []
    for address, port in itertools.product(dict.fromkeys(map(convert_to_connect_address, addresses)), port_numbers):
        client = Client(address, port, connect_seconds=2, seconds=2)
        try:
            client.execute_command("PING")
            open_addresses.append(address)
        except RedisError as error:
            if is_error_after_successful_login(error):
                open_addresses.append(address)
        except OSError:
            continue
        finally:
            client.close()
    return open_addresses


def read_running_settings(client, names=()):
    """Return the settings of a running server as {directive: string}.

    A server reports a hidden directive only on request, so the result has only those that are in `names`.
    """
    reply = parse_pairs(client.execute_command("CONFIG", "GET", "*"))
    for name in sorted({_HIDDEN_DIRECTIVE, *names} - reply.keys()):
        reply.update(parse_pairs(client.execute_command("CONFIG", "GET", name)))
    settings = {name: "" if text is None else str(text) for name, text in reply.items() if name not in _NOT_SETTINGS}
    # CONFIG GET omits these two directives, so they are compared by their effect: the names of commands and modules.
    settings["rename-command"] = " ".join(sorted(_list_commands(client)))
    settings["loadmodule"] = modules.query_loaded(client)
    return settings


def _list_commands(client):
    """Return the command names. COMMAND LIST is much faster than COMMAND, which describes each command."""
    try:
        return client.execute_command("COMMAND", "LIST")
    except RedisError:  # Before Redis 7.0.
        return [command[0] for command in client.execute_command("COMMAND")]


def wait_until_loaded(client, seconds=3600):
    """Wait until the server has loaded its data. Raises TimeoutError."""
    deadline = time.monotonic() + seconds
    while time.monotonic() < deadline:
        if not int(client.info("persistence").get("loading", 0)):
            return
        time.sleep(0.1)
    raise TimeoutError(
        Finding(
            "REDIS_LOAD_TIMEOUT",
            f"The server is still loading its data after {seconds} s",
            "Rerun when it has finished.",
        )
    )


def set_config_at_runtime(client, values, version):
    """Apply {directive: value} with CONFIG SET.

    Redis 7.0 and later get all directives in one atomic command. Older versions get one command per directive.
    """
    if parse_major_minor_version(version) >= [7, 0]:
        client.execute_command("CONFIG", "SET", *[word for pair in values.items() for word in pair])
        return
    for name, text in values.items():
        client.execute_command("CONFIG", "SET", name, text)


def set_appendonly_and_wait(client, value, seconds=3600):
    """Set appendonly to `value` ("yes" or "no"), and wait until Redis could restart without losing data.

    For "yes", wait for the first AOF rewrite: a restart before it has finished would lose all keys. For "no", save an
    RDB snapshot, so that the snapshot is newer than the AOF that is left behind.
    """
    client.execute_command("CONFIG", "SET", "appendonly", value)
    if value == "no":
        save_snapshot(client, seconds)
        return
    try:
        _wait_for_background_save(
            client, "aof_rewrite_in_progress", "aof_rewrite_scheduled", "aof_last_bgrewrite_status", seconds
        )
    except RuntimeError:
        # Otherwise the next run would enable an AOF in redis.conf that does not exist.
        client.execute_command("CONFIG", "SET", "appendonly", "no")
        raise


def rewrite_aof(client, seconds=3600):
    """Rewrite the AOF in the background and wait for it."""
    _start_background_save(client, "BGREWRITEAOF", seconds)
    _wait_for_background_save(
        client, "aof_rewrite_in_progress", "aof_rewrite_scheduled", "aof_last_bgrewrite_status", seconds
    )


def save_snapshot(client, seconds=3600):
    """Write a snapshot in the background and wait for it."""
    _start_background_save(client, "BGSAVE", seconds)
    _wait_for_background_save(
        client, "rdb_bgsave_in_progress", "rdb_bgsave_in_progress", "rdb_last_bgsave_status", seconds
    )


def _start_background_save(client, command, seconds):
    """Start BGSAVE or BGREWRITEAOF, retrying while another background save or rewrite is running.

    The server allows one child process, and may start one automatically at any time.
    """
    deadline = time.monotonic() + seconds
    while True:
        wait_for_aof_rewrite_before_stop(client, seconds)
        _wait_for_background_save(client, "rdb_bgsave_in_progress", "rdb_bgsave_in_progress", None, seconds)
        try:
            client.execute_command(command)
            return
        except RedisError as error:
            if not re.search("in progress|child process is active", str(error)) or time.monotonic() > deadline:
                raise
        time.sleep(0.1)


def wait_for_aof_rewrite_before_stop(client, seconds=3600):
    """Wait for any AOF rewrite. A server refuses to shut down while it writes its first AOF, as a new replica does.

    See "Writing initial AOF, can't exit" in prepareForShutdown() in src/server.c.
    """
    _wait_for_background_save(client, "aof_rewrite_in_progress", "aof_rewrite_scheduled", None, seconds)


def _wait_for_background_save(client, busy, scheduled, status, seconds):
    deadline = time.monotonic() + seconds
    while time.monotonic() < deadline:
        state = client.info("persistence")
        # Redis keeps rescheduling an initial AOF rewrite that fails.
        has_failed = state.get("aof_last_bgrewrite_status") == "err" and not state.get("rdb_bgsave_in_progress")
        if not int(state[busy]) and (not int(state.get(scheduled, 0)) or (status and has_failed)):
            if status and state[status] != "ok":
                raise RuntimeError(
                    Finding(
                        "REDIS_PERSISTENCE_FAILED",
                        f"The server cannot write its data ({status} is {state[status]}). See its log for the cause.",
                    )
                )
            return
        time.sleep(0.05)
    raise TimeoutError(
        Finding("REDIS_SAVE_TIMEOUT", f"The server is still writing its data after {seconds} s ({busy})")
    )
